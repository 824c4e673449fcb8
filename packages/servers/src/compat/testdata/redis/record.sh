#!/usr/bin/env bash
# Lets a release copy a row with a float as its key to Redis, and prints its files and the keys of Redis as gzipped JSON.
#   record.sh CHECKOUT PORT > 0.4.json.gz
# CHECKOUT has the sources of that release with their dependencies. It also needs redis-server and jq.
set -euo pipefail
exec 3>&1 1>&2
checkout=$(realpath "$1") port=$2 folder=/tmp/samsa-release archive=$(realpath "$(dirname "$0")/../archive.sh")
command=(node "$checkout/packages/samsa/src/main.ts")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
registry=http://127.0.0.1:$((port + 2)) connect=http://127.0.0.1:$((port + 3)) redis=redis://127.0.0.1:$((port + 4))
redis-server --port $((port + 4)) --bind 127.0.0.1 --save '' &
"${command[@]}" start --port "$port" --override={log.dirs=data,samsa.{console,tables}.port=-1} \
  --override=samsa.{registry.port=$((port + 2)),connect.port=$((port + 3))} \
  --override={offsets.topic,transaction.state.log}.num.partitions=1 > log 2>&1 &
until grep -qs "Samsa is ready" log; do kill -0 $!; sleep 0.2; done

(cd "$checkout" && node --input-type=module -e '
  import { Kafka } from "@samsa/client";
  import { Registry } from "@samsa/registry";
  const [, brokers, url] = process.argv;
  await using kafka = new Kafka({ brokers });
  const schema = { type: "record", name: "Key", fields: [{ name: "level", type: "float" }] };
  const producer = kafka.producer({ key: await new Registry({ url }).avro("levels-key", schema) });
  for (const level of [0.1, 0.5]) await producer.send("levels", { key: { level }, value: JSON.stringify({ n: 1 }) });
' "127.0.0.1:$port" "$registry")
"${command[@]}" connect add cache redis "url=$redis" topics=levels --url "$connect" \
  key.converter=avro "key.converter.schema.registry.url=$registry" value.converter=json value.converter.schemas.enable=false \
  transforms=cast transforms.cast.type=Cast transforms.cast.spec=n:string
until [ "$(redis-cli -u "$redis" dbsize)" = 2 ]; do sleep 0.2; done
"${command[@]}" connect stop cache --url "$connect"
for key in $(redis-cli -u "$redis" keys '*'); do
  jq -n --arg key "$key" --arg value "$(redis-cli -u "$redis" get "$key")" '{($key): $value}'
done | jq -s add > redis.json

kill $! && wait $!
"$archive" data redis.json >&3
