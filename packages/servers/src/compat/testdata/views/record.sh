#!/usr/bin/env bash
# Lets a release compute views.sql, deletes the records of the sources, and prints its files as gzipped JSON.
#   record.sh SAMSA PORT > 0.9.json.gz
# SAMSA is the command of that release, in a folder from which `samsa/client` can be imported.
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

"$command" sql --file "$here/views.sql" --bootstrap-server "127.0.0.1:$port"
(cd "$(dirname "$command")" && node --input-type=module -e '
  import { Kafka } from "samsa/client";
  const kafka = new Kafka({ brokers: process.argv[1] });
  const { groups, records } = kafka.admin();
  // The first minute is closed in each of them.
  for (const topics of ["per_minute", "followed", "COUNTED"])
    for await (const _ of kafka.consumer({ topics, from: "earliest" })) break;
  const ends = [];
  for (const { groupId } of await groups.list()) {
    await groups.caughtUp(groupId);
    ends.push(await groups.offsets(groupId));
  }
  for (const offsets of ends)
    for (const { error } of await records.delete(offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset }))))
      if (error) throw error;
  await kafka.close();
' "127.0.0.1:$port")

kill $! && wait $!
"$here/../archive.sh" data samsa-sql >&3
