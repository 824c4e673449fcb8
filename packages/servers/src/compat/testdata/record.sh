#!/usr/bin/env bash
# Lets a release write a diskless store, a backup and typed tables, and prints their files as gzipped JSON.
#   record.sh SAMSA PORT > 0.5.json.gz
# SAMSA is the command of that release. Iceberg's files contain their own paths, so the folder is always the same.
set -euo pipefail
exec 3>&1 1>&2
command=$1 port=$2 folder=/tmp/samsa-release archive=$(realpath "$(dirname "$0")/archive.sh")
catalog=http://127.0.0.1:$((port + 2))
mkdir $folder
cd $folder
"$command" start --port "$port" --remote-storage store --diskless --override samsa.console.port=-1 \
  --override samsa.tables.port=$((port + 2)) --override offsets.topic.num.partitions=1 > log 2>&1 &
node=$!
trap 'kill $node && wait $node || true; rm -r $folder' EXIT
until grep -q "Samsa is ready" log; do kill -0 $node; sleep 0.2; done
samsa() { "$command" "$@" --bootstrap-server "127.0.0.1:$port"; }
for topic in orders "newest --latest"; do
  samsa topics create $topic --table --tables-url $catalog --config retention.ms=-1 \
    --columns 'price decimal(9,2), placed timestamptz, tags list<string>'
  samsa produce "${topic% *}" --property parse.key=true --property 'key.separator=|' << 'END'
a|{"price":1.5,"placed":"2024-03-01T00:30:00Z","tags":["new"]}
b|{"price":20,"placed":"2024-03-02T00:30:00Z","tags":[]}
a|{"price":2.25,"placed":"2024-03-03T00:30:00Z","tags":["paid","sent"]}
END
  curl -sf "$catalog/v1/namespaces/kafka/tables/${topic% *}" > /dev/null
done
samsa consume orders --group billing --from-beginning --max-messages 2
samsa backup backup
# A copy of the running node's store has journal objects after its checkpoint, as after a kill.
"$archive" store backup >&3
