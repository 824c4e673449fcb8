#!/usr/bin/env bash
# Lets a release compute views.sql, deletes the early records of its stream, and prints its files as gzipped JSON.
#   record.sh SAMSA PORT > 0.10.json.gz
# SAMSA is the command of that release.
set -euo pipefail
exec 3>&1 1>&2
command=$1 port=$2 folder=/tmp/samsa-release here=$(realpath "$(dirname "$0")")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
"$command" start --port "$port" --sql --override={log.dirs=data,samsa.{console,tables}.port=-1} \
  --override={samsa.sql.port=$((port + 2)),log.initial.task.delay.ms=3600000} \
  --override={offsets.topic,transaction.state.log}.num.partitions=1 > log 2>&1 &
until grep -qs "Samsa is ready" log; do kill -0 $!; sleep 0.2; done
export SAMSA_BOOTSTRAP_SERVER=127.0.0.1:$port

"$command" psql --file "$here/views.sql"
until "$command" psql -c "SELECT spent FROM totals"; do sleep 1; done
# A later step leaves changes in the journals, above the blocks.
"$command" psql -c "DELETE FROM orders WHERE id = 1"
for view in totals visits per_minute past; do "$command" wait $view; done
echo '{"version":1,"partitions":[{"topic":"clicks","partition":0,"offset":3}]}' > offsets.json
"$command" delete-records --bootstrap-server "$SAMSA_BOOTSTRAP_SERVER" --offset-json-file offsets.json

kill $! && wait $!
"$here/../archive.sh" data samsa-sql >&3
