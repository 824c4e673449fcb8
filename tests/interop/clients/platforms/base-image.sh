#!/bin/bash
# base-image.sh FOLDER: fills the folder with a stand-in for Node's images, made of this machine's Node, npm, BusyBox,
# bash and glibc. It has bash already, so its apk does nothing.
set -euo pipefail
mkdir -p "$1"/{bin,etc,root,home/node,tmp,usr/bin,usr/local/bin,usr/local/lib/node_modules}
cd "$1"
chmod 1777 tmp
node=$(node -p process.execPath)
cp "$node" usr/local/bin/node
cp -r "$(dirname "$(realpath "$(command -v npm)")")/.." usr/local/lib/node_modules/npm
ln -s ../lib/node_modules/npm/bin/npm-cli.js usr/local/bin/npm
cp "$(command -v busybox)" "$(command -v bash)" bin
for name in $(busybox --list | grep -vx busybox); do ln -s busybox "bin/$name"; done
ln -s /bin/busybox usr/bin/env
for library in $(ldd "$node" bin/busybox bin/bash | grep -oP '\s\K/\S+') /lib/*-linux-gnu/lib{rt,util,dl,pthread}.so.?; do
  cp --parents "$library" .
done
printf '#!/bin/sh\n' > bin/apk && chmod +x bin/apk
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n' > etc/passwd
printf 'root:x:0:\nnode:x:1000:\n' > etc/group
cp /etc/ssl/certs/ca-certificates.crt etc
printf 'registry=%s\ncafile=/etc/ca-certificates.crt\n' "$(npm config get registry)" > root/.npmrc
