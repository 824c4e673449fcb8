#!/bin/sh
# In Bitnami's image this script prepares the settings and runs its arguments. Samsa reads the settings when it starts.
exec "$@"
