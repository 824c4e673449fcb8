#!/bin/bash
# A Debian 13 machine with systemd, Docker and Compose. qemu emulates it, so the host needs no container engine and no
# KVM. It reaches no network, and forgets all changes when it stops. Needs root, on Debian for amd64.
#
#   guest.sh FOLDER make          writes the kernel and the disk to the folder, unless this script has done so before
#   guest.sh FOLDER boot PORT     runs until it is ended; its ssh is at 127.0.0.1:PORT
#   guest.sh FOLDER await_boot    returns when Docker runs
#   guest.sh FOLDER run COMMAND   runs a shell command as root
#   guest.sh FOLDER pipe FILE COMMAND   the same with a large file as input; a disk is much faster than emulated ssh
set -euo pipefail
export LC_ALL=C
mkdir -p "$1"
folder=$(realpath "$1")
root=$folder/root
packages=('?essential' linux-image-cloud-amd64 tiny-initramfs systemd-sysv dbus kmod iproute2 procps passwd mawk
  openssh-server docker.io docker-cli docker-compose apparmor kcat curl jq libatomic1)

# The packages are only unpacked. Their scripts would take most of the time, and could start services on the host.
unpack() {
  local state=$folder/apt file mirror
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
  mkdir -p "$state"/{lists/partial,archives/partial,empty} "$root"
  touch "$state/status"
  echo "deb [target=Packages signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > "$state/sources.list"
  local options=(-qy -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state"
    -o "Dir::Etc::SourceList=$state/sources.list" -o "Dir::Etc::SourceParts=$state/empty" -o APT::Sandbox::User=root
    -o Dir::Cache::pkgcache=packages.bin -o Acquire::GzipIndexes=false)
  apt-get "${options[@]}" update
  apt-get "${options[@]}" install --download-only --no-install-recommends "${packages[@]}"
  # base-files comes first, because it links /bin and /lib to /usr.
  for file in "$state"/archives/base-files_*.deb "$state"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar -x -C "$root" --keep-directory-symlink --exclude=./usr/share/{doc,man,locale}
  done
  chroot "$root" depmod "$(ls "$root/usr/lib/modules")"
  chroot "$root" ldconfig
}

configure() (
  cd "$root"
  cp usr/share/base-passwd/passwd.master etc/passwd
  cp usr/share/base-passwd/group.master etc/group
  cp usr/share/libc-bin/nsswitch.conf etc
  printf 'g docker -\nu sshd -\n' > usr/lib/sysusers.d/guest.conf
  chroot . systemd-sysusers
  for kind in auth account password session; do echo "$kind required pam_unix.so" > "etc/pam.d/common-$kind"; done
  ln -s mawk usr/bin/awk
  for name in ip{,6}tables{,-save,-restore}; do ln -sf xtables-nft-multi "usr/sbin/$name"; done
  rm -rf var/run && ln -s ../run var/run
  tr -d - < /proc/sys/kernel/random/uuid > etc/machine-id
  echo guest > etc/hostname
  echo '127.0.0.1 localhost guest' > etc/hosts
  touch etc/resolv.conf
  ssh-keygen -q -t ed25519 -N '' -f etc/ssh/ssh_host_ed25519_key
  ssh-keygen -q -t ed25519 -N '' -f "$folder/key"
  install -D -m 600 "$folder/key.pub" root/.ssh/authorized_keys
  printf 'LoginGraceTime 0\nHostKey /etc/ssh/ssh_host_ed25519_key\n' > etc/ssh/sshd_config
  printf '[Manager]\nDefaultTimeoutStartSec=infinity\n' > etc/systemd/system.conf
  systemctl --root . enable ssh.service docker.service docker.socket containerd.service
  systemctl --root . mask ldconfig.service getty.target systemd-{firstboot,journal-catalog-update}.service
)

# The first file system loads the drivers and sets the address, so the guest needs neither udev nor a network service.
pack_kernel() (
  mkdir -p "$folder"/initial/{dev,disk}
  cd "$folder/initial"
  cp "$(command -v busybox)" .
  for library in $(ldd busybox | grep -oP '\s\K/\S+'); do cp --parents "$library" .; done
  echo '#!/busybox sh' > init
  chroot "$root" modprobe -S "$(ls "$root/usr/lib/modules")" -a --show-depends virtio_{pci,blk,net} ext4 |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
    xz -dcf "$root$module" > "$(basename "$module" .xz)"
    echo "/busybox insmod /$(basename "$module" .xz)" >> init
  done
  cat >> init <<'END'
/busybox ip address add 10.0.2.15/24 dev eth0
/busybox ip link set eth0 up
/busybox mount -t devtmpfs none /dev
until /busybox mount -t ext4 /dev/vda /disk; do /busybox sleep 1; done
exec /busybox switch_root /disk /usr/lib/systemd/systemd
END
  chmod +x init
  find . | busybox cpio -o -H newc > "$folder/initrd"
  cp "$root"/boot/vmlinuz-* "$folder/kernel"
)

make_guest() {
  cmp -s "$0" "$folder/made-by" && return
  rm -rf "$root" "$folder"/{apt,initial,disk,key,key.pub}
  unpack
  configure
  pack_kernel
  mke2fs -q -t ext4 -d "$root" "$folder/disk" 12G
  rm -rf "$root" "$folder"/{apt,initial}
  cp "$0" "$folder/made-by"
}

boot() {
  echo "$1" > "$folder/port"
  truncate -s 2G "$folder/transfer"
  exec qemu-system-x86_64 -nodefaults -display none -serial stdio -accel tcg,tb-size=512 -cpu max,la57=off -m 3072 \
    -kernel "$folder/kernel" -initrd "$folder/initrd" -device virtio-rng-pci \
    -append 'console=ttyS0 quiet mitigations=off nowatchdog no_timer_check rcupdate.rcu_cpu_stall_suppress=1' \
    -drive "file=$folder/disk,format=raw,if=virtio,snapshot=on" -drive "file=$folder/transfer,format=raw,if=virtio" \
    -netdev "user,id=net,restrict=on,ipv6=off,hostfwd=tcp:127.0.0.1:$1-:22" -device virtio-net-pci,netdev=net,romfile=
}

run() {
  ssh -F none -p "$(cat "$folder/port")" -i "$folder/key" -o IdentitiesOnly=yes -o BatchMode=yes -o LogLevel=error \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o KexAlgorithms=curve25519-sha256 -o ConnectTimeout=120 \
    root@127.0.0.1 "$1"
}

await_boot() {
  until run 'systemctl is-active docker' 2> /dev/null; do sleep 3; done
}

pipe() {
  dd "if=$1" "of=$folder/transfer" bs=1M conv=notrunc status=none
  run "blockdev --flushbufs /dev/vdb && head -c $(stat -c %s "$1") /dev/vdb | { $2; }"
}

case $2 in
  make) make_guest ;;
  boot | await_boot | run | pipe) "${@:2}" ;;
esac
