#!/usr/bin/env bash
# Prints the files of the given folders as gzipped JSON.
set -euo pipefail
find "$@" -type f | sort | node -e '
  const { readFileSync } = require("node:fs");
  const paths = readFileSync(0, "utf8").trim().split("\n");
  console.log(JSON.stringify(Object.fromEntries(paths.map((path) => [path, readFileSync(path, "base64")]))));
' | gzip -9n
