# Functions for the scripts that run in the guest. A start of Docker's client takes seconds there, so they read its files.
set -Eeuo pipefail
trap 'echo "failed: $BASH_COMMAND" >&2; [ -z "${id:-}" ] || log | tail -n 20 >&2' ERR

# kcat's own timeouts are too short for an emulated machine.
client() {
  kcat -q -m 600 -b "localhost:${port:-9092}" -X api.version.request.timeout.ms=300000 -X socket.timeout.ms=300000 \
    -X socket.connection.setup.timeout.ms=300000 "$@"
}
produce() { client -P -X request.timeout.ms=300000 -X message.timeout.ms=900000 -t "$@"; }
consume() { client -C -e -t "$@"; }

# The other functions work on this container.
use() { id=$1 group=/sys/fs/cgroup/system.slice/docker-$1.scope; }
log() { jq -j .log "/var/lib/docker/containers/$id/$id-json.log"; }
# wait_for COMMAND...: fails when the container ends first. More frequent attempts starve the guest on a busy host.
wait_for() { until "$@" > /dev/null 2>&1; do [ -e "$group" ]; sleep 5; done; }
has_logged() { grep -q "$1" "/var/lib/docker/containers/$id/$id-json.log"; }
# start OPTIONS...: `docker run`, until the node is ready.
start() { use "$(docker run -d "$@")"; wait_for has_logged "Samsa is ready"; }
# Prints the exit code.
stop() { docker stop -t 300 "$id" > /dev/null; docker inspect -f 'exit {{.State.ExitCode}}' "$id"; docker rm -v "$id" > /dev/null; }
# Runs a command of Samsa in a container of its own.
samsa() { docker run --rm --network host samsa samsa "$@" --timeout 600000 > /dev/null; }
# An emulated server can miss its own timeouts, so the requests that set up a test are idempotent and repeated.
set_up() { curl -sS --fail-with-body --retry 5 --retry-delay 10 --retry-all-errors "$@" >&2; }
sql() { set_up localhost:8088/ksql -H 'content-type: application/json' -d "$(jq -n --arg ksql "$1" '{$ksql, streamsProperties: {"auto.offset.reset": "earliest"}}')"; }

# Samples the memory that the kernel cannot take back, until the container ends.
watch_memory() {
  local peak=0 name bytes
  while [ -e "$group" ]; do
    read -r name bytes < "$group/memory.stat" || break
    if ((bytes > peak)); then peak=$bytes; echo "$name $((peak / 1048576)) MiB" > /tmp/peak; fi
    sleep 5
  done > /dev/null 2>&1 &
}
report_memory() { echo "peak $(< /tmp/peak)"; grep '^oom_kill ' "$group/memory.events"; }

# bulk_load PRODUCERS: each sends 3,000 records of 10 KB. Then three consumers read all, and print how many they got.
bulk_load() {
  local jobs=() job
  awk -v "text=$(head -c 7500 /dev/urandom | base64 -w0)" 'BEGIN { while (n++ < 3000) print text }' > /tmp/records
  for _ in $(seq "$1"); do produce bulk -X linger.ms=1000 -l /tmp/records & jobs+=($!); done
  for job in "${jobs[@]}"; do wait "$job"; done
  jobs=()
  for _ in 1 2 3; do echo "bulk $(consume bulk -f '\n' | wc -l)" & jobs+=($!); done
  for job in "${jobs[@]}"; do wait "$job"; done
}

# copy_orders FILE: starts a sink for the topic orders.
copy_orders() {
  local text=org.apache.kafka.connect.storage.StringConverter
  set_up -X PUT 127.0.0.1:8083/connectors/copy/config --json "$(jq -n --arg file "$1" --arg text $text \
    '{"connector.class": "FileStreamSink", topics: "orders", $file, "key.converter": $text, "value.converter": $text}')"
}

# server_load RECORDS: a query counts them, a sink copies them to /tmp/out, and they become a table.
server_load() {
  samsa topics create orders --partitions 3 --table
  sql "CREATE STREAM IF NOT EXISTS orders (k VARCHAR KEY, n INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');
    CREATE TABLE IF NOT EXISTS counts AS SELECT k, COUNT(*) AS n FROM orders GROUP BY k;"
  copy_orders /tmp/copy
  seq "$1" | sed 's/.*/&:{"n":&}/' | produce orders -K : -X linger.ms=1000
  echo "counts $(client -C -t COUNTS -c "$1" | wc -l)"
  wait_for awk "END { exit NR != $1 }" /tmp/out/copy
  wait_for sh -c 'find /var/lib/docker/volumes/tables -name "*.parquet" | grep -q .'
}

# compact KEYS: the cleaner finds all keys at once. The first 1,000 are written twice, so it prints the offset 1000.
compact() {
  samsa topics create keys --partitions 1 --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0
  { seq -f %.0f:old 1000; seq "$1" | sed 's/$/:new/'; } | produce keys -K : -X linger.ms=1000
  samsa configs alter topic keys segment.ms=1000
  echo last:new | produce keys -K :
  wait_for grep -qx "keys 0 $(($1 + 1000))" "$(docker inspect -f '{{range .Mounts}}{{if eq .Destination "/var/lib/kafka/data"}}{{.Source}}{{end}}{{end}}' "$id")/cleaner-offset-checkpoint"
  consume keys -c 1 -f 'first offset %o\n'
}

# Installs Node and Samsa from the image, and the user and the units of docs/operate/production.md.
install_service() {
  local from; from=$(docker create samsa)
  docker cp -q "$from:/usr/local/bin/node" /usr/local/bin/
  mkdir -p /usr/local/lib && docker cp -q "$from:/usr/local/lib/node_modules" /usr/local/lib/
  docker rm -v "$from" > /dev/null
  ln -sf ../lib/node_modules/samsa/bin/samsa.js /usr/local/bin/samsa
  id samsa > /dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/samsa samsa
  cp /samsa/deploy/*.service /etc/systemd/system/
  systemctl daemon-reload
}
