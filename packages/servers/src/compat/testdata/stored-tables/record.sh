#!/usr/bin/env bash
# Lets a release run tables.sql, pause a view and truncate a replica, and prints its files as gzipped JSON.
#   record.sh SAMSA PORT > 0.11.json.gz
# SAMSA is the command of that release. It also needs psql.
set -euo pipefail
exec 3>&1 1>&2
command=$1 port=$2 folder=/tmp/samsa-release here=$(realpath "$(dirname "$0")")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
export SAMSA_BOOTSTRAP_SERVER=127.0.0.1:$port
start() {
  rm -f log
  "$command" start "$@" --override=samsa.{console,tables}.port=-1 > log 2>&1 &
  until grep -qs "Samsa is ready" log; do kill -0 $!; sleep 0.2; done
}
stop() { kill "$1" && wait "$1"; }

start --port "$port" --pg --override={log.dirs=data,log.initial.task.delay.ms=3600000} \
  --override={samsa.sql.port=$((port + 2)),samsa.pg.port=$((port + 4))} --override={offsets.topic,transaction.state.log}.num.partitions=1
psql "postgresql://127.0.0.1:$((port + 4))/samsa" --set ON_ERROR_STOP=1 --file "$here/tables.sql"
until "$command" psql -c "SELECT spent FROM totals"; do sleep 1; done
"$command" psql -c "PAUSE $("$command" psql -c "SHOW QUERIES" | grep -om1 'VIEW_HEADS_[0-9]*')"
# The paused view lacks this customer. The later steps leave changes in the journals, above the blocks.
"$command" psql -c "INSERT INTO customers (name, town) VALUES ('Di', 'Lund')" -c "DELETE FROM orders WHERE id = 900"
for view in details countries totals tagged; do "$command" wait $view; done
stop $!

# In another cluster, node 2 has a record alone, and returns after an unclean election of node 3.
node() {
  local roles=broker listeners=PLAINTEXT://127.0.0.1:$((port + $1 - 1))
  [ "$1" != 1 ] || roles+=,controller listeners+=,CONTROLLER://127.0.0.1:$((port + 3))
  printf '%s\n' "node.id=$1" "process.roles=$roles" "listeners=$listeners" "log.dirs=node$1" \
    "controller.quorum.voters=1@127.0.0.1:$((port + 3))" controller.listener.names=CONTROLLER > "$1.properties"
  "$command" storage format --config "$1.properties" --cluster-id AAAAAAAAAAAAAAAAAAAAAg --ignore-formatted
  start "$1.properties"
  nodes[$1]=$!
}
for id in 1 2 3; do node $id; done
"$command" topics --bootstrap-server "$SAMSA_BOOTSTRAP_SERVER" --create --topic payments --replica-assignment 2:3 \
  --config unclean.leader.election.enable=true --config min.insync.replicas=1
echo kept | "$command" produce payments
stop "${nodes[3]}"
echo truncated | "$command" produce payments
stop "${nodes[2]}"
node 3
echo later | "$command" produce payments
node 2
until compgen -G 'node2/*.truncated.json'; do sleep 0.2; done
cp node2/*.truncated.* data
"$here/../archive.sh" data samsa-sql >&3
