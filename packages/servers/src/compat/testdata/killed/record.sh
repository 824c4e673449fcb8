#!/usr/bin/env bash
# Kills a release that has default settings and two cores, and prints its files as gzipped JSON.
#   record.sh CHECKOUT PORT POSTGRESQL_URL > 0.13.json.gz
# CHECKOUT has the sources of that release with their dependencies. The database must be empty, and have
# wal_level=logical and no password.
set -euo pipefail
exec 3>&1 1>&2
checkout=$(realpath "$1") port=$2 database=$3 here=$(realpath "$(dirname "$0")") folder=/tmp/samsa-release
command=(node "$checkout/packages/samsa/src/main.ts")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT

export BROKERS=127.0.0.1:$port FOLDER=$folder
# The times of events count from this full minute, which is recent enough for the default retention.
export START_MS=$((($(date +%s) / 60 - 10) * 60000))
echo $START_MS > start-ms
sql=http://127.0.0.1:$((port + 2)) connect=http://127.0.0.1:$((port + 4))

"${command[@]}" start --port "$port" --cores 2 --override={log.dirs=data,samsa.{console,tables,pg}.port=-1} \
  --override=samsa.{sql.port=$((port + 2)),connect.port=$((port + 4))} > log 2>&1 &
node=$!
until grep -qs "Samsa is ready" log; do kill -0 $node || { cat log && exit 1; }; sleep 0.2; done
program() { (cd "$checkout" && node --input-type=module); }
import_shop() { "${command[@]}" psql "$sql" --command "IMPORT FOREIGN SCHEMA public FROM SERVER shop"; }

program <<< 'console.log((await import("@samsa/client")).outboxStatements.join(";"))' |
  psql -q -v ON_ERROR_STOP=1 "$database" -f - -f "$here/orders.sql"
"${command[@]}" connect add shop postgresql "url=$database" --url "$connect"
import_shop
"${command[@]}" psql "$sql" --file "$here/shop.sql"
psql -q "$database" -c "ALTER TABLE orders RENAME COLUMN total TO amount" -c "INSERT INTO orders VALUES (5, 'Max', 50)"
import_shop
for name in orders spent per_minute; do "${command[@]}" wait $name --url "$sql"; done
"${command[@]}" consume shop.payments --from-beginning --max-messages 1 --bootstrap-server "$BROKERS"
# The database is not a part of the archive.
"${command[@]}" connect stop shop --url "$connect"

NODE_PID=$node program < "$here/last-writes.mjs" || (($? == 137))
wait $node || (($? == 137))
rm log
"$here/../archive.sh" * >&3
