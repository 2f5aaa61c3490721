from django.db import models


class Tag(models.Model):
    owner = models.ForeignKey("auth.User", models.CASCADE)
    name = models.TextField()


class Visit(models.Model):
    owner = models.ForeignKey("auth.User", models.CASCADE)
