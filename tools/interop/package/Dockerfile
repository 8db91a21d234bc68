FROM docker.io/library/debian:bookworm-slim
# policy-rc.d keeps packages from stopping services in an image.
RUN apt-get update && apt-get install --yes --no-install-recommends adduser dbus libatomic1 systemd && rm -f /usr/sbin/policy-rc.d
# These would try to change the kernel, which is the host's.
RUN systemctl mask systemd-sysctl systemd-modules-load systemd-binfmt proc-sys-fs-binfmt_misc.automount systemd-remount-fs
CMD ["/lib/systemd/systemd"]
