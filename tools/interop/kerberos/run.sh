#!/usr/bin/env bash
# Servers that get their tickets from a real KDC by themselves, and clients with RC4. See README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$interop/sasl/kdc.sh"
TARGET=rookery
heading "Kerberos without a library"
need_java
need_target
need_kdc
fetch_jars
fetch_kazoo

work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" ${kdc_pid:-} 2>/dev/null || true; wait; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
cd "$work"
fail() {
  echo "FAILED: $1"
  tail -n 8 ./*.log kdc/kdc.log
  exit 1
}

types=(aes256-cts aes128-cts aes128-sha2 aes256-sha2 rc4-hmac)
kdc_defaults=$(printf '%s\n' "allow_rc4 = true" "allow_weak_crypto = true" "permitted_enctypes = ${types[*]}")
start_kdc "$work/kdc" alice
admin() { printf '%s\n' "$@" | kadmin.local >>admin.log 2>&1; }
port=$(free_ports 7)
module="com.sun.security.auth.module.Krb5LoginModule required"
# The servers' own file names a KDC that is down first.
sed "s/^ *kdc = 127.*/kdc = 127.0.0.1:$((port + 6))\n&/" "$KRB5_CONFIG" >servers.conf

# principal <service> <type>: its key, its sessions and those with the KDC are all of that type.
principal() {
  admin "addprinc -pw trial +requires_preauth -e $2:normal $1/localhost" "ktadd -k $1.keytab -norandkey $1/localhost" \
    "setstr $1/localhost session_enctypes $2" "setstr krbtgt/KAZOOTEST.ORG session_enctypes $2"
}
# by_hand <service> <password> <file>: a keytab whose version number is not the KDC's.
by_hand() {
  printf '%s\n' "addent -password -p $1/localhost -k 7 -e aes256-cts" "$2" "wkt $3.new" | ktutil >>admin.log
  mv "$3.new" "$3"
}
# pair <service> [options of the section for learners]: two new servers take the place of those from before.
pair() {
  local n keys="useKeyTab=true keyTab=\"$work/$1.keytab\" principal=\"$1/localhost\""
  if [ ${#pids[@]} -gt 0 ]; then kill "${pids[@]}" && wait "${pids[@]}"; fi
  pids=()
  echo "Server { $module $keys; }; QuorumServer { $module $keys; }; QuorumLearner { $module ${2:-$keys}; };" >jaas.conf
  for n in 1 2; do
    rm -rf $n && mkdir $n && echo $n >$n/myid
    printf '%s\n' "dataDir=$work/$n" "clientPort=$((port + n - 1))" clientPortAddress=127.0.0.1 admin.enableServer=false \
      "server.1=localhost:$((port + 2)):$((port + 3))" "server.2=localhost:$((port + 4)):$((port + 5))" initLimit=10 syncLimit=5 \
      quorum.auth.{enableSasl,learnerRequireSasl,serverRequireSasl}=true "quorum.auth.kerberos.servicePrincipal=$1/_HOST" \
      kerberos.removeRealmFromPrincipal=true java.security.auth.login.config=jaas.conf java.security.krb5.conf=servers.conf >$n.cfg
    env -u KRB5_CONFIG -u KRB5CCNAME node "$ROOKERY_MAIN" serve --config $n.cfg >$n.log 2>&1 &
    pids+=($!)
  done
}
together() {
  until_serving "$port" $((port + 1)) || fail "$1"
  echo "  $1"
}

for type in "${types[@]:0:4}"; do
  principal "$type" "$type"
  pair "$type"
  together "servers authenticate with $type"
  if grep RC4 1.log 2.log; then fail "a warning without a cause"; fi
done

principal zookeeper rc4-hmac
pair zookeeper
together "servers authenticate with RC4"
grep -q 'Kerberos uses RC4' 1.log || fail "the log warns of RC4"
admin "modprinc +requires_preauth alice" "delstr krbtgt/KAZOOTEST.ORG session_enctypes"
echo "Client { $module useKeyTab=true keyTab=\"$work/kdc/alice.keytab\" principal=alice; };" >client.conf
timeout 240 java -XX:TieredStopAtLevel=1 -Djava.security.auth.login.config=client.conf -Djava.security.krb5.conf="$KRB5_CONFIG" \
  -cp "$INTEROP_JARS/*" "$interop/sasl/Logins.java" "localhost:$port" alice >client.log 2>&1 || fail "Java's client with RC4"
kinit -kt kdc/alice.keytab alice
timeout 240 "$kazoo/python" "$interop/sasl/logins.py" "localhost:$port" GSSAPI >client.log 2>&1 || fail "kazoo with RC4"
[[ $(klist -e) == *arcfour-hmac,*arcfour-hmac* ]] || fail "the ticket and its session use RC4"
echo "  Java's client and kazoo authenticate with RC4"

principal cached aes256-cts
kinit -c "$work/cache" -kt cached.keytab cached/localhost
pair cached "useTicketCache=true ticketCache=\"$work/cache\""
together "servers authenticate with the tickets of kinit"

principal mended aes256-cts
by_hand mended wrong mended.keytab
pair mended
timeout 120 sh -c "until grep -q 'export the keytab again' 1.log; do sleep 0.1; done" || fail "a wrong key is named"
[[ $(srvr "$port") != *Mode:* ]] || fail "a server with a wrong key serves"
by_hand mended trial mended.keytab
together "a wrong key is refused; the right one is taken under another version number, without a restart"
echo passed
