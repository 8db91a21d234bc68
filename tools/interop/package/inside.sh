#!/usr/bin/env bash
# What an operator does on a new machine. machine.sh runs this.
set -euo pipefail
trap 'echo "WRONG: line $LINENO: $BASH_COMMAND"; journalctl --no-pager -n 20 -u rookery' ERR
right() { echo "right: $1"; }
fails() { ! "$@"; }
has() { grep "$@" >/dev/null; }
unit() { systemctl show --value --property "$1" rookery; }
zk() { timeout 60 rookery shell -q -waitforconnection -server 127.0.0.1:2181 "$@" 2>/dev/null; }
logged() { journalctl --output cat -u rookery | has "$1"; }
eventually() {
  local end=$((SECONDS + 120))
  until "$@" 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.2
  done
}
eventually systemctl is-active --quiet multi-user.target

dpkg --install /release/*.deb >/dev/null
[ "$(unit ActiveState)" = inactive ]
[ -z "$(dpkg --verify rookery)" ]
right "the package installs, and starts nothing"

printf '%s\n' audit.enable=true audit.file=/var/log/rookery/audit.log >>/etc/rookery/zoo.cfg
systemctl --quiet enable --now rookery
rookery status | has 'Mode: standalone'
zk create /kept yes
has znode=/kept /var/log/rookery/audit.log
rookery backup --config /etc/rookery/zoo.cfg /root/backups/ >/dev/null 2>&1
right "the unit is started when the server serves, and audit log and backups work"

pid=$(unit MainPID)
has -E '^CapBnd:\s+0+$' "/proc/$pid/status"
has -E '^NoNewPrivs:\s+1' "/proc/$pid/status"
for directory in /usr /etc; do has -E "^\S+ $directory \S+ ro," "/proc/$pid/mounts"; done
systemd-analyze security --threshold 20 rookery | tail -n 1
right "the server has no capabilities, and cannot change the system"

kill -KILL "$pid"
[ "$(zk get /kept)" = yes ]
[ "$(unit NRestarts)" = 1 ]
right "a server that was killed comes back with its data"

pid=$(unit MainPID)
dpkg --install /release/*.deb | has 'systemctl restart rookery'
[ "$(unit MainPID)" = "$pid" ]
has audit.enable /etc/rookery/zoo.cfg
systemctl stop rookery
[ "$(unit Result)" = success ]
right "an upgrade leaves the server and its settings alone"

echo ROOKERY_TICK_TIME=soon >/etc/default/rookery
fails systemctl start rookery 2>/dev/null
has_invalid_settings() { [ "$(unit ExecMainStatus)" = 2 ]; }
eventually has_invalid_settings
: >/etc/default/rookery
eventually systemctl --quiet is-active rookery
systemctl stop rookery
right "a wrong setting fails the start, until it is corrected"

for directory in /tmp /var/tmp /dev/shm /data /home /usr/local; do
  install -d -o rookery $directory/zookeeper
  echo ROOKERY_DATA_DIR=$directory/zookeeper >/etc/default/rookery
  systemctl start rookery
  zk create /kept $directory
  systemctl restart rookery
  [ "$(zk get /kept)" = $directory ]
  systemctl stop rookery
done
right "data in other directories survives a restart, with the unit as it is"

mkdir -p /run/systemd/system/rookery.service.d
printf '%s\n' '[Service]' PrivateTmp=yes >/run/systemd/system/rookery.service.d/earlier.conf
systemctl daemon-reload
echo ROOKERY_DATA_DIR=/tmp/private >/etc/default/rookery
systemctl start rookery
zk create /kept private
rm /run/systemd/system/rookery.service.d/earlier.conf
dpkg --install /release/*.deb | has 'Back it up first'
nsenter --mount --target "$(unit MainPID)" rookery backup --data-dir /tmp/private /var/lib/rookery/last.backup >/dev/null 2>&1
systemctl stop rookery
rookery restore /var/lib/rookery/last.backup --data-dir /data/moved >/dev/null 2>&1
chown -R rookery /data/moved
echo ROOKERY_DATA_DIR=/data/moved >/etc/default/rookery
systemctl start rookery
[ "$(zk get /kept)" = private ]
systemctl stop rookery
right "an upgrade warns of data in the private /tmp of an earlier unit, and a backup saves it"

install -d -m 700 /srv/new
echo ROOKERY_DATA_DIR=/srv/new/zookeeper >/etc/default/rookery
fails systemctl start rookery 2>/dev/null
eventually logged 'may not enter /srv/new'
chmod 755 /srv/new
eventually logged 'chown -R'
eval "$(journalctl --output cat -u rookery | sed -n 's/.*As root: //p' | tail -n 1)"
eventually systemctl --quiet is-active rookery
systemctl stop rookery
right "the advice for a directory that the server cannot make works"

# This command fails at once, so that a busy machine reaches systemd's limit of five starts in ten seconds too.
printf '%s\n' '[Service]' 'ExecStartPre=test -e /run/ready' >/run/systemd/system/rookery.service.d/late.conf
systemctl daemon-reload
: >/etc/default/rookery
fails systemctl start rookery 2>/dev/null
has_restarted() { [ "$(unit NRestarts)" -gt 6 ]; }
eventually has_restarted
touch /run/ready
eventually systemctl --quiet is-active rookery
systemctl stop rookery
right "the unit keeps restarting until the cause of a failure is gone"

# Without its myid, as on a disk that is not mounted yet, a member's settings are invalid.
install -d -o rookery /srv/late
cp /etc/rookery/zoo.cfg /run/zoo.cfg
printf '%s\n' dataDir=/srv/late clientPort=2181 server.1=127.0.0.1:2888:3888 server.2=127.0.0.1:2889:3889 >/etc/rookery/zoo.cfg
fails systemctl start rookery 2>/dev/null
echo 1 >/srv/late/myid
eventually systemctl --quiet is-active rookery
systemctl stop rookery
cp /run/zoo.cfg /etc/rookery/zoo.cfg
right "the unit starts a member whose myid appears late"

# The address is for documentation (RFC 5737), and this machine has no network.
ip address add 203.0.113.5/32 dev lo
printf '%s\n' ROOKERY_MYID=1 ROOKERY_STANDALONE_ENABLED=false ROOKERY_QUORUM_LISTEN_ON_ALL_IPS=true \
  ROOKERY_MEMBERS=1=localhost:2888:3888 >/etc/default/rookery
systemctl start rookery
[ "$(zk get /kept)" = yes ]
rookery status | has 'Mode: leader'
eventually logged PEER_PORT_EXPOSED
right "a member of an ensemble runs in the unit, and warns of its public peer port"

dpkg --purge rookery >/dev/null
[ "$(unit ActiveState)" = inactive ]
[ -e /var/lib/rookery/meta ]
right "a purge stops the server, and keeps the data"

home=/usr/bigtop/current/zookeeper-server conf=/etc/zookeeper/conf
useradd zookeeper
mkdir -p $home $conf
install -d -o zookeeper /hadoop/zookeeper /var/log/zookeeper /run/zookeeper
tar -xzf /release/*.tar.gz -C $home --strip-components 1
printf '%s\n' dataDir=/hadoop/zookeeper clientPort=2181 autopurge.purgeInterval=24 admin.serverPort=9393 server.1=localhost:2888:3888 >$conf/zoo.cfg
cat >$conf/zookeeper-env.sh <<'END'
export JAVA_HOME=/usr/lib/jvm/none ZOO_LOG_DIR=/var/log/zookeeper ZOOPIDFILE=/run/zookeeper/zookeeper_server.pid
export SERVER_JVMFLAGS=-Xmx1024m
export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Dzookeeper.skipACL=yes"
END
server() { runuser -u zookeeper -- bash -c "source $conf/zookeeper-env.sh; env ZOOCFGDIR=$conf ZOOCFG=zoo.cfg $home/bin/zkServer.sh $1" 2>&1; }
server start | has STARTED
server status | has 'Mode: standalone'
fails server start | has 'already running'
echo 'create /smoke test ip:192.0.2.1:r' | $home/bin/zkCli.sh -server localhost:2181 2>&1 | has 'Created /smoke'
server restart | has STARTED
$home/bin/zkCli.sh -server localhost:2181 get /smoke | has -x test
server stop | has STOPPED
fails server status | has 'not running'
right "zkServer.sh and zkCli.sh of the archive work as Ambari calls them"

runuser -u zookeeper -- sh -c 'sleep 300 >/dev/null 2>&1 & echo $! >/run/zookeeper/zookeeper_server.pid'
pid=$(cat /run/zookeeper/zookeeper_server.pid)
server stop | has STOPPED
kill "$pid"
right "zkServer.sh ends no stranger that an old file names"

: >$conf/zookeeper-env.sh
export ZOO_LOG_DIR=/var/log/zookeeper
printf '\xEF\xBB\xBFdataDir = /hadoop/zookeeper \r\nclientPort=2181\r\n' >$conf/zoo.cfg
server start | has STARTED
[ -s /hadoop/zookeeper/zookeeper_server.pid ]
echo tickTime=soon >>$conf/zoo.cfg
fails server restart | has -z 'STOPPED.*tickTime.*FAILED TO START'
right "zkServer.sh reads a file from Windows, and shows why a start fails"
