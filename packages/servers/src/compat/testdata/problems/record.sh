#!/usr/bin/env bash
# Lets a release store the problem of a sink whose records were deleted, and prints its files as gzipped JSON.
#   record.sh CHECKOUT PORT > 0.5.json.gz
# CHECKOUT has the sources of that release with their dependencies.
set -euo pipefail
exec 3>&1 1>&2
checkout=$(realpath "$1") port=$2 folder=/tmp/samsa-release archive=$(realpath "$(dirname "$0")/../archive.sh")
command=(node "$checkout/packages/samsa/src/main.ts")
mkdir $folder
cd $folder
trap 'kill $(jobs -p) 2> /dev/null && wait; rm -r $folder' EXIT
mkdir files
"${command[@]}" start --port "$port" --override={log.dirs=data,samsa.{console,tables}.port=-1} \
  --override=samsa.connect.{port=$((port + 2)),files=files} --override={offsets.topic,transaction.state.log}.num.partitions=1 > log 2>&1 &
until grep -qs "Samsa is ready" log; do kill -0 $!; sleep 0.2; done
samsa() { "${command[@]}" "$@" --bootstrap-server "127.0.0.1:$port"; }

samsa produce trimmed <<< $'a\nb\nc\nd'
samsa consume trimmed --group connect-saved --from-beginning --max-messages 1
echo '{"version":1,"partitions":[{"topic":"trimmed","partition":0,"offset":3}]}' > offsets.json
samsa delete-records --offset-json-file offsets.json
"${command[@]}" connect add saved file-sink topics=trimmed file=trimmed.txt --url "http://127.0.0.1:$((port + 2))"
until grep -qs d files/trimmed.txt && grep -qrs '"samsa":"problems"' data/connect-offsets-*; do sleep 0.2; done

kill $! && wait $!
"$archive" data files >&3
