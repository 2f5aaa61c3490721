# Library: celery-redbeat
# Install: pypi celery-redbeat==2.4.2
# Service: redis
# Source:  https://github.com/sibson/redbeat
# Claims:  lease
# Purpose: scheduler
from celery import Celery

from worker import change

app = Celery(broker="memory://")
app.conf.update(
    redbeat_redis_url="redis://redis:6379/1",
    redbeat_lock_timeout=10,
    beat_max_loop_interval=1,  # The lease must cover the work and this wait.
    beat_schedule={"job": {"task": "job", "schedule": 3}},
    # The leading beat process runs the task itself, instead of sending it to a worker.
    task_always_eager=True,
)


@app.task(name="job")  # type: ignore[misc]
def job() -> None:
    change()


app.start(["beat", "--scheduler", "redbeat.RedBeatScheduler", "--loglevel", "warning"])
