#!/bin/sh
# Installs I Hate Money with its tests. Run it in a copy of this directory.
set -eu
python3 -m venv .venv
.venv/bin/pip download --no-deps --no-binary ihatemoney ihatemoney==7.2.1
tar xzf ihatemoney-7.2.1.tar.gz --strip-components=1
.venv/bin/pip install -e '.[database]' Flask==3.1.3 SQLAlchemy==2.0.59 pytest==9.2.0 \
  pytest-flask==1.3.0 gunicorn==27.0.1 psycopg2-binary==2.9.13 py-spy==0.4.4
cat >settings.cfg <<'END'
SQLALCHEMY_DATABASE_URI = "postgresql://app:secret@localhost:5432/app"
SECRET_KEY = "TEST SESSION"
WTF_CSRF_ENABLED = False
SESSION_COOKIE_SECURE = False
MAIL_SUPPRESS_SEND = True
RATELIMIT_ENABLED = False
PASSWORD_HASH_METHOD = "pbkdf2:sha1:1"
PASSWORD_HASH_SALT_LENGTH = 1
END
# The application needs an absolute path to its settings.
echo "IHATEMONEY_SETTINGS_FILE_PATH=$PWD/settings.cfg" >.env
