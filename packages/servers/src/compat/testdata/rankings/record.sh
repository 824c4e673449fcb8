#!/usr/bin/env bash
# Kills a release while a view over a stored table is half renumbered, and prints its files as gzipped JSON.
#   record.sh CHECKOUT PORT > 0.12.json.gz
# CHECKOUT has the sources of that release with their dependencies.
set -euo pipefail
exec 3>&1 1>&2
checkout=$(realpath "$1") port=$2 folder=/tmp/samsa-release archive=$(realpath "$(dirname "$0")/../archive.sh")
command=(node "$checkout/packages/samsa/src/main.ts")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
"${command[@]}" start --port "$port" --override={log.dirs=data,samsa.{console,tables}.port=-1} \
  --override={offsets.topic,transaction.state.log}.num.partitions=1 > log 2>&1 &
until grep -qs "Samsa is ready" log; do kill -0 $!; sleep 0.2; done

(cd "$checkout" && node --input-type=module -e '
  import { Kafka } from "@samsa/client";
  import { openSql } from "@samsa/sql/program";
  const [, brokers, stateDirectory] = process.argv;
  const db = await openSql({ brokers, stateDirectory, dialect: "postgresql" });
  await db.run`CREATE TABLE scores (id int PRIMARY KEY) WITH (STORED = true);
    INSERT INTO scores SELECT generate_series(1, 2000);
    CREATE MATERIALIZED VIEW places AS SELECT id, rank() OVER (ORDER BY id) AS place FROM scores;`;
  await db.with({ properties: { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" } }).all`SELECT count(*) FROM places`;

  // The view leaves its work to the next transaction after 150 ms. A clock that races spares it a larger table.
  const now = performance.now.bind(performance);
  let gainMs = 0;
  performance.now = () => now() + (gainMs += 2);
  const kafka = new Kafka({ brokers });
  const topics = (await kafka.admin().topics.list()).map(({ name }) => name).filter((name) => name.endsWith("-changelog"));
  void db.run`INSERT INTO scores VALUES (0)`;
  for await (const { value } of kafka.consumer({ topics, from: "earliest" }))
    if (value !== null && Buffer.from(value).includes("REFRESH this view")) process.kill(process.pid, "SIGKILL");
' "127.0.0.1:$port" $folder/samsa-sql) || (($? == 137))

kill $! && wait $!
"$archive" data samsa-sql >&3
