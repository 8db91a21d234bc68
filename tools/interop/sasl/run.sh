#!/usr/bin/env bash
# SASL authentication with passwords and with Kerberos, against a real KDC: Apache's Java and C clients, the shell zkCli, Curator, kazoo and our
# own client, all as they are, with ACLs by name. Then the replies to clients whose authentication fails, beside ZooKeeper, and three servers that
# authenticate to each other. See ../README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$interop/sasl/kdc.sh"
source "$interop/tls/c-client.sh"
heading "SASL authentication"
need_java
need_target
need_kdc
fetch_jars
fetch_kazoo
fetch_c_client
if [ ! -e "$(find /usr/lib* -name 'libgssapiv2.so*' -print -quit 2>/dev/null)" ]; then
  [ "${CI:-}" = true ] || not_run "Kerberos for the C client (Debian: libsasl2-modules-gssapi-mit)"
  install_package libsasl2-modules
  install_package libsasl2-modules-gssapi-mit
fi

work=$(mktemp -d)
pids=()
cleanup() {
  kill "${pids[@]}" 2>/dev/null || true
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT
trap 'exit 130' INT TERM

fail() {
  echo "FAILED: $1"
  [ ! -e "$work/said" ] || tail -n 20 "$work/said"
  tail -n 5 "$work"/*/log
  exit 1
}

# try <what> <command>...
try() {
  local what=$1
  shift
  "$@" >"$work/said" 2>&1 || fail "$what"
  echo "  $what"
}

# serve <name> <port> <JAAS section Server> [line of zoo.cfg]...: a server of TARGET with the JAAS file in its JVM's flags.
serve() {
  local directory=$work/$1 port=$2
  mkdir -p "$directory"
  printf '%s\n' "$3" >"$directory/jaas.conf"
  shift 3
  printf '%s\n' "dataDir=$directory/data" "clientPort=$port" clientPortAddress=127.0.0.1 admin.enableServer=false \
    authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider "$@" >"$directory/zoo.cfg"
  local flags="-Djava.security.auth.login.config=$directory/jaas.conf -Djava.security.krb5.conf=$KRB5_CONFIG"
  # JDK_JAVA_OPTIONS is how the JVM hears it, and SERVER_JVMFLAGS how ZooKeeper's scripts and Rookery do.
  SERVER_JVMFLAGS=$flags JDK_JAVA_OPTIONS="$flags -Dzookeeper.fips-mode=false" "$interop/bin/serve" "$directory/zoo.cfg" >"$directory/log" 2>&1 &
  pids+=($!)
}

start_kdc "$work/kdc" alice bob zookeeper/localhost zkquorum/localhost learner/localhost zkquorum/127.0.0.{1,2,3,4}
pids+=("$kdc_pid")
javac -nowarn --release 25 -cp "$INTEROP_JARS/*" -d "$work/classes" "$interop/sasl/Logins.java"
# Our client as people install it, with the package that its Kerberos authentication needs.
installed=$cache/kerberos
if [ ! -e "$installed/node_modules/kerberos" ]; then
  need npm npm
  echo "fetching kerberos from npm"
  mkdir -p "$installed"
  echo '{ "private": true }' >"$installed/package.json"
  download npm install --prefix "$installed" --no-audit --no-fund --silent kerberos@7.0.0
fi
rm -rf "$installed/node_modules/@rookery"
for package in client protocol; do
  mkdir -p "$installed/node_modules/@rookery/$package"
  cp -r "$repo/packages/$package"/{package.json,dist} "$installed/node_modules/@rookery/$package"
done
cp "$interop"/sasl/{logins,outage}.mjs "$installed"

digest=org.apache.zookeeper.server.auth.DigestLoginModule
kerberos=com.sun.security.auth.module.Krb5LoginModule

# java_as <client's login module> <class> <argument>...
java_as() {
  local jaas
  jaas=$(mktemp -p "$work" jaas.XXXX)
  printf 'Client { %s; };\n' "$1" >"$jaas"
  shift
  timeout 240 java -XX:TieredStopAtLevel=1 -Djava.security.auth.login.config="$jaas" -Djava.security.krb5.conf="$KRB5_CONFIG" \
    -Dzookeeper.fips-mode=false -cp "$work/classes:$INTEROP_JARS/*" "$@"
}

ticket_of() {
  echo "$kerberos required useKeyTab=true keyTab=\"$work/kdc/$1.keytab\" principal=\"$1@KAZOOTEST.ORG\""
}

# c_as <mechanism> <server> <password>: the C client as alice.
c_as() {
  local place=localhost
  [ "$1" = GSSAPI ] || place=zk-sasl-md5
  printf %s "$3" >"$work/password"
  timeout 240 "$c_client" "$2" /c sasl "$1" alice "$work/password" "$place"
}

# clients <mechanism> <port> <alice's login module> <bob's> <a refused one>
clients() {
  local mechanism=$1 server=localhost:$2 zkcli=org.apache.zookeeper.ZooKeeperMain
  try "$mechanism: the Java client and Curator own what they make" java_as "$3" Logins "$server" alice
  try "$mechanism: zkCli reads it as the same user" java_as "$3" "$zkcli" -server "$server" get /java
  if java_as "$4" "$zkcli" -server "$server" get /java >"$work/said" 2>&1; then fail "zkCli reads what is another user's"; fi
  grep -q 'Insufficient permission' "$work/said" || fail "zkCli was refused in another way"
  echo "  $mechanism: zkCli is refused as another user"
  if [ "$mechanism" = DIGEST-MD5 ] && [ -e "$ROOKERY_MAIN" ]; then
    printf 'Client { %s; };\n' "$3" >"$work/shell.conf"
    try "$mechanism: rookery shell reads it, too" env CLIENT_JVMFLAGS="-Djava.security.auth.login.config=$work/shell.conf" \
      node "$ROOKERY_MAIN" shell -server "$server" get /java
  fi
  try "$mechanism: a failed authentication is AuthFailed" java_as "$5" Logins "$server" refused
  try "$mechanism: kazoo" timeout 240 "$kazoo/python" "$interop/sasl/logins.py" "$server" "$mechanism"
  try "$mechanism: the C client" c_as "$mechanism" "$server" alicesecret
  grep -q '^sasl:alice' "$work/said" || fail "the C client is somebody else"
  try "$mechanism: our client" timeout 240 node "$installed/logins.mjs" "$server" "$mechanism"
}

port=$(free_ports 2)
serve passwords "$port" "Server { $digest required user_alice=\"alicesecret\" user_bob=\"bobsecret\"; };"
# What Ambari sets on a cluster with Kerberos.
serve tickets $((port + 1)) "Server { $kerberos required useKeyTab=true storeKey=true useTicketCache=false
  keyTab=\"$work/kdc/zookeeper.localhost.keytab\" principal=\"zookeeper/localhost@KAZOOTEST.ORG\"; };" \
  kerberos.removeHostFromPrincipal=true kerberos.removeRealmFromPrincipal=true jaasLoginRenew=3600000
until_serving "$port" $((port + 1)) || fail "the servers start"
clients DIGEST-MD5 "$port" "$digest required username=alice password=alicesecret" \
  "$digest required username=bob password=bobsecret" "$digest required username=alice password=wrong"
kinit -kt "$work/kdc/alice.keytab" alice
clients GSSAPI $((port + 1)) "$(ticket_of alice)" "$(ticket_of bob)" "$digest required username=alice password=alicesecret"
# The cache must not have the service's ticket yet.
kinit -kt "$work/kdc/alice.keytab" alice
try "GSSAPI: our client outlasts an outage of the KDC" timeout 240 node "$installed/outage.mjs" "localhost:$((port + 1))" "$(free_ports 1)"

# refusals <line of zoo.cfg>: a client that fails to authenticate gets the same reply as from ZooKeeper, and closed or kept as there.
refusals() {
  local port tries asked users="Server { $digest required user_alice=\"alicesecret\"; };"
  port=$(free_ports 2)
  serve "rookery-$port" "$port" "$users" "$1"
  TARGET=zookeeper serve "zookeeper-$port" $((port + 1)) "$users" "$1"
  until_serving "$port" $((port + 1)) || fail "the servers start with $1"
  # A ZooKeeper that has only just started may close a connection by itself. So a difference counts if it is there twice.
  for tries in once again; do
    node "$interop/sasl/refusals.mjs" $((port + 1)) >"$work/zookeeper" &
    asked=$!
    node "$interop/sasl/refusals.mjs" "$port" >"$work/rookery"
    wait $asked
    if diff "$work/zookeeper" "$work/rookery" >"$work/said"; then
      echo "  refusals as ZooKeeper's with $1"
      return
    fi
  done
  fail "refusals are ZooKeeper's (<) and not others (>), asked $tries"
}
if [ "$TARGET" = rookery ]; then
  for line in tickTime=2000 sessionRequireClientSASLAuth=true allowSaslFailedClients=true; do refusals "$line"; done
fi

# ensemble <what> <servers> <its sections of the JAAS file>: servers that authenticate to each other.
ensemble() {
  local count=$2 port n lines=()
  port=$(free_ports 9)
  for n in $(seq "$count"); do lines+=("server.$n=localhost:$((port + 2 + n)):$((port + 5 + n))"); done
  for n in $(seq "$count"); do
    mkdir -p "$work/$1$n/data"
    echo "$n" >"$work/$1$n/data/myid"
    serve "$1$n" $((port + n - 1)) "$3" tickTime=1000 initLimit=10 syncLimit=5 \
      quorum.auth.{enableSasl,learnerRequireSasl,serverRequireSasl}=true "${lines[@]}"
  done
  until_serving $(seq "$port" $((port + count - 1))) || fail "servers authenticate to each other with $1"
  echo "  $count servers authenticate to each other with $1"
}

ensemble passwords 3 "QuorumServer { $digest required user_zookeeper=\"peersecret\"; };
QuorumLearner { $digest required username=\"zookeeper\" password=\"peersecret\"; };"
# Here they find the package `kerberos`, and get their tickets with it.
cd "$installed"
ensemble tickets 2 "QuorumServer { $kerberos required useKeyTab=true storeKey=true
  keyTab=\"$work/kdc/zkquorum.localhost.keytab\" principal=\"zkquorum/localhost@KAZOOTEST.ORG\"; };
QuorumLearner { $kerberos required useKeyTab=true storeKey=true
  keyTab=\"$work/kdc/learner.localhost.keytab\" principal=\"learner/localhost@KAZOOTEST.ORG\"; };"

# From here on they get them by themselves.
cd "$work"

# joining: a fourth server, on a host of its own, is refused until a client has added it, and then votes.
joining() {
  local port n sections lines=()
  port=$(free_ports 12)
  for n in 1 2 3 4; do lines+=("server.$n=127.0.0.$n:$((port + 3 + n)):$((port + 7 + n));127.0.0.1:$((port + n - 1))"); done
  member() {
    sections="{ $kerberos required useKeyTab=true storeKey=true keyTab=\"$work/kdc/zkquorum.127.0.0.$1.keytab\"
      principal=\"zkquorum/127.0.0.$1@KAZOOTEST.ORG\"; };"
    mkdir -p "$work/joining$1/data"
    echo "$1" >"$work/joining$1/data/myid"
    serve "joining$1" $((port + $1 - 1)) "QuorumServer $sections QuorumLearner $sections" tickTime=1000 initLimit=10 \
      syncLimit=5 reconfigEnabled=true skipACL=yes quorum.auth.kerberos.servicePrincipal=zkquorum/_HOST \
      quorum.auth.{enableSasl,learnerRequireSasl,serverRequireSasl}=true "${@:2}"
  }
  for n in 1 2 3; do member "$n" "${lines[@]:0:3}"; done
  until_serving $(seq "$port" $((port + 2))) || fail "servers authenticate to each other on hosts of their own"
  member 4 "${lines[@]}"
  for n in {1..600}; do
    if grep -q 'zkquorum/127.0.0.4@KAZOOTEST.ORG is not a member of this ensemble' "$work/joining4/log"; then break; fi
    sleep 0.1
  done
  [ "$n" -lt 600 ] || fail "a server that nobody has added is refused"
  try "a new server is added, and refused until then" \
    node "$ROOKERY_MAIN" shell -q -server "127.0.0.1:$port" reconfig -add "${lines[3]}"
  until_serving $((port + 3)) || fail "the added server is let in"
  echo "  the new server authenticates with a ticket of its own"
}
if [ "$TARGET" = rookery ]; then joining; fi
if grep -rhE 'secret' "$work"/*/log; then fail "a secret is in a log"; fi
echo "passed"
