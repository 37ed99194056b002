# Runs systemd as the first process of new namespaces, until it exits: sh start.sh WORK
#
# Its file system has only this machine's /usr, so that none of the machine's services starts a second time. It sees the directory
# WORK as /work, runs /work/check.sh as a service, and stops. It shares this machine's network. The mounts end with the namespaces.
# It lacks the right to reboot, which no test needs.
set -eu
work=$1
root=$work/root
mkdir "$root" "$work/cgroups"

mount -t cgroup2 cgroup2 "$work/cgroups"
group=$work/cgroups/oracle-financials-test-$$
mkdir "$group"
trap 'find "$group" -depth -type d -exec rmdir {} +' EXIT

mount -t tmpfs -o mode=755 tmpfs "$root"
cd "$root"
mkdir -p usr etc/systemd/system var run tmp proc sys dev root work old
chmod 1777 tmp
mount --bind /usr usr
mount -t tmpfs -o mode=755 tmpfs usr/local
mkdir usr/local/bin
for folder in bin sbin lib lib64; do
    if [ -L "/$folder" ]; then
        cp -P "/$folder" "$folder"
    elif [ -d "/$folder" ]; then
        mkdir "$folder"
        mount --bind "/$folder" "$folder"
    fi
done
cp -a /etc/ld.so.cache /etc/alternatives etc/ 2>/dev/null || true
echo 'root:x:0:0:root:/root:/bin/sh' >etc/passwd
echo 'root:x:0:' >etc/group
echo '127.0.0.1 localhost' >etc/hosts
echo 0123456789abcdef0123456789abcdef >etc/machine-id
cat >etc/systemd/system/check.service <<'END'
[Unit]
SuccessAction=exit-force
FailureAction=exit-force
[Service]
Type=oneshot
TimeoutStartSec=10min
ExecStart=/bin/sh -c 'exec /bin/bash -eux /work/check.sh >/work/said 2>&1'
END
mount --bind "$work" work

cat >"$work/inside.sh" <<'END'
set -eu
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -o remount,bind,ro sys
mount -t tmpfs -o mode=755 tmpfs dev
for device in null zero full random urandom tty; do
    touch "dev/$device"
    mount --bind "/dev/$device" "dev/$device"
done
mkdir dev/shm dev/pts
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t tmpfs -o mode=755 tmpfs run
pivot_root . old
cd /
umount -l /old
mount --make-rshared /
systemd=/lib/systemd/systemd
exec env -i container=test PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$systemd" --system --unit=check.service --log-target=journal
END
sh -c 'echo $$ >"$1/cgroup.procs" && exec setpriv --bounding-set -sys_boot \
    unshare --fork --kill-child --pid --mount --uts --ipc --cgroup --propagation private sh "$2/inside.sh"' sh "$group" "$work" </dev/null
