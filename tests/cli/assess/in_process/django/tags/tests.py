from django.contrib.auth.models import User
from django.test import TestCase
from rest_framework.test import APIClient

from .models import Tag


class Tags(TestCase):
    @classmethod
    def setUpTestData(cls):
        cls.user = User.objects.create(username="ann")

    def setUp(self):
        self.client.force_login(self.user)

    def test_a_visit_succeeds(self):
        self.assertEqual(self.client.post("/visit").status_code, 200)

    def test_the_form_adds_a_tag(self):
        self.client.post("/tags", {"name": "red"})
        self.assertEqual(Tag.objects.count(), 1)

    def test_the_api_adds_a_tag(self):
        client = APIClient()
        client.force_authenticate(self.user)
        client.post("/api/tags", {"name": "red"})
        self.assertEqual(Tag.objects.count(), 1)
