#!/usr/bin/env bash
# Lets a release write a decider with a version, audit events, table definitions and a move, and prints their files as
# gzipped JSON.
#   record.sh SAMSA PORT POSTGRESQL_URL > 0.7.json.gz
# SAMSA is the command of that release, in a folder from which `samsa/client` can be imported. The database must be
# empty, have wal_level=logical, and need no password.
set -euo pipefail
exec 3>&1 1>&2
command=$1 port=$2 database=$3 folder=/tmp/samsa-release archive=$(realpath "$(dirname "$0")/../archive.sh")
old=127.0.0.1:$port new=127.0.0.1:$((port + 5))
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
start() {
  "$command" start --port "${@:2}" --override={log.dirs=$1,log.retention.ms=-1,samsa.console.port=-1} \
    --override={offsets.topic,transaction.state.log,share.coordinator.state.topic}.num.partitions=1 > "$1.log" 2>&1 &
  until grep -qs "Samsa is ready" "$1.log"; do kill -0 $!; sleep 0.2; done
}
at() { "$command" "${@:2}" --bootstrap-server "$1"; }
start old "$port" --connect --override=samsa.{audit.topic=_audit,connect.port=$((port + 2)),tables.port=$((port + 3))}
start new $((port + 5)) --override=samsa.tables.port=-1

at "$old" topics create obsolete
at "$old" topics delete obsolete

(cd "$(dirname "$command")" && node --input-type=module -e '
  import { Builder, json, run, text } from "samsa/streams";
  const builder = new Builder();
  const accounts = builder.decider("accounts", {
    initial: () => 0,
    decide(cents, balance) {
      if (balance + cents < 0) throw Object.assign(new Error("not covered"), { code: "NOT_COVERED" });
      return [cents];
    },
    evolve: (balance, cents) => balance + cents,
  }, { id: text, command: json(), event: json(), state: json() }, { version: 1, partitions: 1, repeatableMs: 1e13 });
  const [, brokers, stateDirectory] = process.argv;
  const application = await run(builder, { applicationId: "bank", brokers, guarantee: "exactly-once", stateDirectory });
  await application.send(accounts, "alice", 500, { commandId: "deposit" });
  await application.send(accounts, "alice", -700, { commandId: "refused" }).catch(() => {});
  await application.send(accounts, "alice", 300);
  await application.close();
' "$old" $folder/state)

psql -q "$database" -c "CREATE TABLE orders (id int PRIMARY KEY, price int); INSERT INTO orders VALUES (1, 12);
  CREATE TABLE returns (id int PRIMARY KEY, reason text, amount numeric(9,2))"
at "$old" connect copy shop "$database" --to tables
psql -q "$database" -c "ALTER TABLE orders ALTER price TYPE text; INSERT INTO orders VALUES (2, 'free')"
until at "$old" consume connect-offsets --from-beginning --timeout-ms 1000 | grep -F 'formerColumns\":[{'; do sleep 1; done
at "$old" connect stop shop

for topic in moved staying; do at "$old" produce $topic <<< $'a\nb'; done
at "$old" consume moved --group billing --from-beginning --max-messages 1
"$command" standby follow --from "$old" --topics moved,staying --bootstrap-server "$new" &
until [ "$(at "$new" standby | grep -c following)" = 2 ]; do sleep 1; done
at "$new" standby promote --from "$old" --topics moved
at "$new" produce moved <<< own
kill $! && wait $! || true

kill $(jobs -p) && wait
"$archive" old new state >&3
