#!/usr/bin/env bash
# Lets a release use each of its features with default settings, and prints its files as gzipped JSON.
#   record.sh CHECKOUT PORT RELEASE [POSTGRESQL_URL] > 0.12.json.gz
# CHECKOUT has the sources of that release with their dependencies, and `node` must be able to run them. From 0.12 on
# the script needs an empty database with wal_level=logical and without a password. Iceberg's files contain their own
# paths, so the folder is always the same.
set -euo pipefail
exec 3>&1 1>&2
checkout=$(realpath "$1") port=$2 minor=${3#0.} database=${4-} here=$(realpath "$(dirname "$0")")
folder=/tmp/samsa-release command=(node "$checkout/packages/samsa/src/main.ts")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT

export BROKERS=127.0.0.1:$port FOLDER=$folder
# The times of events count from this full minute, which is recent enough for the default retention.
export START_MS=$((($(date +%s) / 60 - 10) * 60000))
echo $START_MS > start-ms
sql=http://127.0.0.1:$((port + 2)) registry=http://127.0.0.1:$((port + 3))
connect=http://127.0.0.1:$((port + 4)) catalog=http://127.0.0.1:$((port + 5))

since() { ((minor >= ${1#0.})); }
samsa() { "${command[@]}" "$@" --bootstrap-server "$BROKERS"; }
program() { (cd "$checkout" && node --input-type=module < "$here/$1"); }
produce() { samsa produce "$@" --property parse.key=true --property 'key.separator=|'; }
send() { curl --silent --show-error --fail-with-body --request "$1" --json "$3" "$2"; }
start() {
  local flags=(--override=log.dirs=data)
  if since 0.2; then flags+=(--port "$port"); else
    flags+=("--override=listeners=PLAINTEXT://$BROKERS,CONTROLLER://127.0.0.1:$((port + 1))")
  fi
  if since 0.3; then flags+=(--override=samsa.console.port=-1); fi
  if since 0.4; then
    flags+=(--remote-storage store --override=samsa.tables.port=$((port + 5)))
    # These intervals only shorten the wait in remote-storage.sh.
    flags+=(--override={log.retention.check,remote.log.manager.task}.interval.ms=2000)
  fi
  rm -f log
  "${command[@]}" start "${flags[@]}" "$@" > log 2>&1 &
  until grep -qs "Samsa is ready" log; do kill -0 $! || { cat log && exit 1; }; sleep 0.2; done
}
stop() { kill $! && wait $!; }

servers=()
if since 0.3; then servers+=(--override=samsa.sql.port=$((port + 2))); fi
if since 0.4; then
  mkdir files
  servers+=(--override=samsa.{registry.port=$((port + 3)),connect.port=$((port + 4)),connect.files=files})
fi
start "${servers[@]}"
program logs.mjs
if since 0.2; then
  program groups.mjs
  program streams.mjs
fi
if since 0.3; then
  program share-groups.mjs
  source "$here/ksql.sh"
fi
if since 0.4; then
  for part in schemas connectors remote-storage iceberg; do source "$here/$part.sh"; done
fi
if since 0.12; then
  program queues.mjs
  source "$here/views.sh"
  program killed-table.mjs || (($? == 137))
fi
if since 0.2; then program transactions.mjs; fi
stop

if since 0.3; then
  start --override={authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer,super.users=User:ANONYMOUS}
  echo shop-secret | samsa users add shop
  samsa acls add --allow User:shop --producer --topic ev --resource-pattern-type prefixed
  samsa acls add --deny User:shop --operation WRITE --topic evidence
  stop
fi
rm log
"$here/../archive.sh" * >&3
