#!/bin/sh
# Installs the library twice, and applies the report's correction to the second copy.
set -eu
npm install --prefix . --silent --no-save --no-package-lock \
  consul@0.40.0 consul-corrected@npm:consul@0.40.0
sed -i 's/data.Session !== ctx.Session/data.Session \&\& data.Session !== ctx.session.id/' \
  node_modules/consul-corrected/lib/lock.js
