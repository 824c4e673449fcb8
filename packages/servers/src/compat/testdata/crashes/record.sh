#!/usr/bin/env bash
# Lets a release write replay points, queue markers, commit metadata and the statements of script.sql. Kills it, and
# prints its files as gzipped JSON.
#   record.sh SAMSA PORT > 0.8.json.gz
# SAMSA is the command of that release, in a folder from which `samsa/client` can be imported.
set -euo pipefail
exec 3>&1 1>&2
command=$1 port=$2 folder=/tmp/samsa-release here=$(realpath "$(dirname "$0")")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
start() {
  "$command" start --port "$port" "$@" --override={log.dirs=data,log.retention.ms=-1,samsa.{console,tables}.port=-1} \
    --override={offsets.topic,transaction.state.log,share.coordinator.state.topic}.num.partitions=1 > log 2>&1 &
  until grep -qs "Samsa is ready" log; do kill -0 $!; sleep 0.2; done
}
samsa() { "$command" "$@" --bootstrap-server "127.0.0.1:$port"; }
start --sql --override=samsa.sql.port=$((port + 2))

samsa produce orders <<< '{"item":"book"}'
samsa sql --dialect ksqldb --file "$here/script.sql"
(cd "$(dirname "$command")" && node --input-type=module -e '
  import { Kafka } from "samsa/client";
  const kafka = new Kafka({ brokers: process.argv[1] });
  const producer = kafka.producer({ compression: "none" });
  for (let batch = 0; batch < 10; batch++) await producer.send("events", { value: `event ${batch} `.padEnd(1000) });

  const mails = kafka.queue("mails");
  await mails.add("pending");
  // Markers are written only among more than 64 KiB of dead jobs.
  for (const id of ["first", "discarded", "retried", "last"])
    await producer.send("mails.dead", { value: JSON.stringify(id).padEnd(40_000), headers: { "samsa.job.id": id } });
  await mails.discard("discarded");
  await mails.retry("retried");

  await kafka.admin().topics.create([{ name: "clicks", partitions: 1 }]);
  const consumer = kafka.consumer({ group: "billing", topics: "clicks", from: "latest" });
  const sending = setInterval(() => producer.send("clicks", { value: "old" }), 100);
  await consumer.run(() => void consumer.close());
  clearInterval(sending);
  await kafka.close();
' "127.0.0.1:$port")

# A clean stop takes the points, and the next start keeps them.
kill $! && wait $!
rm log
start
samsa produce events <<< "after the point"
kill -9 $! && wait $! || true
"$here/../archive.sh" data >&3
