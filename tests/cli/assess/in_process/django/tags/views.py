"""A second tag makes each later request fail. A second visit does no harm."""
from django.http import HttpResponse
from django.urls import path
from rest_framework.decorators import api_view

from .models import Tag, Visit


def visit(request):
    if not Visit.objects.filter(owner=request.user).exists():
        Visit.objects.create(owner=request.user)
    return HttpResponse()


def add_tag(request):
    Tag.objects.get_or_create(owner=request.user, name=request.POST["name"])
    return HttpResponse()


urlpatterns = [
    path("visit", visit), path("tags", add_tag), path("api/tags", api_view(["POST"])(add_tag))]
