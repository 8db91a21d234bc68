#!/usr/bin/env bash
# machine.sh DIRECTORY SCRIPT: boots a new Debian with DIRECTORY as /release, and runs SCRIPT there as root.
# Its systemd is PID 1, with mounts, processes, a network and a control group of its own.
# shellcheck source=tools/interop/lib.sh
. "$(dirname "$0")/../lib.sh"
unified=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || not_run "cgroup v2"
packages=adduser,dbus,iproute2,libatomic1,systemd
image=$cache/debian-$packages.tar
if [ ! -e "$image" ]; then
  need mmdebstrap mmdebstrap
  echo "bootstrapping Debian"
  download mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include=$packages --format=tar bookworm "$image.new"
  mv "$image.new" "$image"
fi

root=$(mktemp -d)
group=$unified$(sed -n 's/^0:://p' /proc/self/cgroup)/rookery-debian-$$
machine=
clean_up() {
  [ -z "$machine" ] || { kill -KILL "$machine" && wait "$machine"; } 2>/dev/null || true
  # The kernel ends the processes of the namespace a little later.
  for _ in $(seq 300); do
    [ -e "$group" ] || break
    find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.1
  done
  rm -rf "$root"
}
trap clean_up EXIT
trap 'exit 130' INT TERM
mkdir "$group" "$root"/{release,old}
tar -xf "$image" -C "$root"
cp "$2" "$root/trial"
echo '127.0.0.1 localhost' >"$root/etc/hosts"
# These would try to change the kernel, which is the host's.
for unit in systemd-{sysctl,modules-load,binfmt,remount-fs}.service proc-sys-fs-binfmt_misc.automount; do
  ln -s /dev/null "$root/etc/systemd/system/$unit"
done

# shellcheck disable=SC2016 # expanded by the inner shells
{
  boot='mount --bind "$0" "$0"; mount --bind -o ro "$1" "$0/release"; cd "$0"
    mount -t proc proc proc; mount --bind -o ro proc/sys proc/sys
    mount -t tmpfs none sys; mkdir -p sys/fs/cgroup; mount -o remount,ro sys; mount -t cgroup2 none sys/fs/cgroup
    mount -t tmpfs -o mode=755 none dev; cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev; ln -s pts/ptmx dev/ptmx
    pivot_root . old; umount -l /old; mount --make-rshared /
    exec env -i container=other setpriv --bounding-set -sys_time,-sys_module,-sys_boot /lib/systemd/systemd'
  sh -c 'echo $$ >"$0/cgroup.procs" && exec unshare --mount --pid --ipc --uts --cgroup --net --kill-child sh -ec "$@"' \
    "$group" "$boot" "$root" "$1" >/dev/null &
}
machine=$!
end=$((SECONDS + 120))
until [ -e "/proc/$machine/root/run/systemd/private" ]; do
  { kill -0 "$machine" && [ "$SECONDS" -lt "$end" ]; } || { echo "systemd does not start" && exit 1; }
  sleep 0.1
done
nsenter --target "$(pgrep --parent "$machine")" --mount --pid --ipc --uts --net env -i HOME=/root PATH=/usr/sbin:/usr/bin /trial
