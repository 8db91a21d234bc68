#!/usr/bin/env bash
# Trust stores, OCSP and DHE, with OpenSSL's tools and beside ZooKeeper. See README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
case ${1:-} in
  '') ;;
  chains | memory)
    if [ "$1" = chains ]; then need_java; else need_target; fi
    cd "$repo/packages/server"
    exec pnpm exec vitest run --config test/trust/vitest.config.ts "$1"
    ;;
  *) echo "unknown part \"$1\": give chains, memory, or nothing" >&2 && exit 2 ;;
esac
heading "trust stores and OCSP"
need_java
need openssl openssl
need_target
fetch_jars

work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
cd "$work"
port=$(free_ports 30)
responder=$((port + 10))

fail() {
  echo "FAILED: $1"
  tail -n 5 ./*.log
  exit 1
}
quietly() { "$@" >>tools.log 2>&1 || fail "$*"; }

printf '%s\n' '[ca]' default_ca=d '[d]' database=index serial=serial new_certs_dir=. default_md=sha256 default_days=90 \
  default_crl_days=90 unique_subject=no policy=p '[p]' commonName=supplied >ca.cnf
: >index
echo 80 >serial
# certify <file> <signer> <extension> [option of openssl ca]...: the name is the file's, without its last digit.
certify() {
  local signer=(-cert "$2.crt") key=(ec -pkeyopt ec_paramgen_curve:P-256)
  [ "$1" != "$2" ] || signer=(-selfsign)
  [[ $1 != server && $1 != root? ]] || key=(rsa:2048)
  printf '%s\n' "$3" subjectAltName=IP:127.0.0.1 {subject,authority}KeyIdentifier=none >extensions
  quietly openssl req -newkey "${key[@]}" -nodes -subj "/CN=${1%[0-9]}" -keyout "$1.key" -out request
  quietly openssl ca -batch -notext -config ca.cnf "${signer[@]}" -keyfile "$2.key" -in request -extfile extensions -out "$1.crt" "${@:4}"
  cat "$1.key" "$1.crt" >"$1.pem"
}
ca=basicConstraints=critical,CA:TRUE
asks="authorityInfoAccess=OCSP;URI:http://127.0.0.1"
past=(-startdate 200101000000Z -enddate 210101000000Z)
for name in root1 root2 root3 absent; do certify $name $name $ca; done
certify old old $ca "${past[@]}"
certify issuing absent $ca
certify pinned absent ""
certify pinned-expired absent "" "${past[@]}"
for name in root2 root3 absent old issuing pinned; do certify "by-$name" $name ""; done
certify expired issuing "" "${past[@]}"
certify for-servers issuing extendedKeyUsage=serverAuth
certify responder root1 extendedKeyUsage=OCSPSigning
certify unanswered root1 "$asks:$((responder + 1))"
for name in server good revoked pinned-revoked unknown; do certify $name root1 "$asks:$responder"; done
sed -i /CN=unknown/d index
for name in revoked pinned-revoked; do
  quietly openssl ca -config ca.cnf -cert root1.crt -keyfile root1.key -revoke $name.crt -crl_reason keyCompromise
done
quietly openssl ca -config ca.cnf -cert root1.crt -keyfile root1.key -gencrl -sigopt rsa_padding_mode:pss -out root1.crl
for name in root1 root2 old issuing pinned pinned-expired pinned-revoked; do
  quietly keytool -J-XX:TieredStopAtLevel=1 -importcert -noprompt -alias $name -file $name.crt -keystore trust.jks -storetype jks -storepass changeit
done

# `openssl ocsp -port` listens on every address. So it gets the questions from a port on the loopback address.
node -e '
  const [port, ...options] = process.argv.slice(1);
  http.createServer((request, response) => {
    const openssl = child_process.spawn("openssl", options, { stdio: ["pipe", "pipe", "inherit"] });
    request.pipe(openssl.stdin);
    openssl.stdout.pipe(response);
  }).listen(port, "127.0.0.1");
' "$responder" ocsp -index index -CA root1.crt -rsigner responder.pem -reqin - -respout - -noverify >responder.log 2>&1 &
pids+=($!)

# serve <target> <port> [line of zoo.cfg]...
serve() {
  printf '%s\n' "dataDir=$work/$2" "clientPort=$2" clientPortAddress=127.0.0.1 admin.enableServer=false "${@:3}" >"$2.cfg"
  # Java would put a short question into the URL.
  JDK_JAVA_OPTIONS=-Dcom.sun.security.ocsp.useget=false TARGET=$1 "$interop/bin/serve" "$work/$2.cfg" >"$2.log" 2>&1 &
  pids+=($!)
}
# secure <target> <port> [line]...: the port for TLS is the next one.
secure() {
  serve "$@" "secureClientPort=$(($2 + 1))" secureClientPortAddress=127.0.0.1 \
    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory "ssl.keyStore.location=$work/server.pem" \
    "ssl.trustStore.location=$work/trust.jks" ssl.trustStore.password=changeit
}
# expect <port> <served or refused> <client>...
expect() {
  local client said
  for client in "${@:3}"; do
    said=$(printf srvr | timeout 60 openssl s_client -quiet -cipher ECDHE:DHE -connect "127.0.0.1:$(($1 + 1))" -cert "$client.pem" 2>&1 || true)
    [[ $said == *Mode:* ]] && said=served || said=refused
    [ "$said" = "$2" ] || fail "$client is $said on port $1"
  done
  echo "  $2: ${*:3}"
}

dhe=$(openssl ciphers DHE-RSA-AES128-GCM-SHA256 2>/dev/null) || echo "this openssl has no DHE, so its handshakes use ECDHE"
at=$port
for target in rookery zookeeper; do
  suites=TLS_DHE_DSS_WITH_AES_128_GCM_SHA256,TLS_DHE_RSA_WITH_AES_128_GCM_SHA256
  # A system may forbid Java or OpenSSL to speak DHE.
  [[ $target = rookery && $dhe ]] || suites+=,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
  secure $target "$at" ssl.ciphersuites=$suites ssl.enabledProtocols=TLSv1.2
  secure $target $((at + 2)) ssl.ocsp=true ssl.crl=true
  until_serving "$at" $((at + 2)) || fail "$target starts"
  echo "$target, with DHE in its list"
  expect "$at" served good by-root2 by-issuing by-old pinned
  expect "$at" refused by-root3 by-absent by-pinned expired for-servers
  expect "$at" "$([ $target = rookery ] && echo refused || echo served)" pinned-expired
  echo "$target, with OCSP"
  expect $((at + 2)) served good pinned pinned-revoked
  expect $((at + 2)) refused revoked unknown unanswered by-issuing
  at=$((at + 4))
done

own=$((port + 12))
for target in rookery zookeeper; do
  echo "$target, with a trust store for the server's side"
  secure $target $own "ssl.server.trustStore.location=$work/root3.crt" ssl.server.trustStore.type=PEM
  until_serving $own || fail "$target starts"
  expect $own served by-root3
  expect $own refused good by-root2
  own=$((own + 2))
done

echo "rookery, with OCSP and a list"
secure rookery "$at" ssl.ocsp=true "ssl.crlFiles=$work/root1.crl"
until_serving "$at" || fail "rookery starts"
expect "$at" served good unknown unanswered
expect "$at" refused revoked pinned-revoked

lines=(tickTime=2000 initLimit=10 syncLimit=5 sslQuorum=true ssl.quorum.ocsp=true "ssl.quorum.trustStore.location=$work/root1.crt")
for n in 1 2 3; do lines+=("server.$n=127.0.0.1:$((port + 20 + n)):$((port + 25 + n))"); done
lines[-1]+=:observer
n=0
for name in server good revoked; do
  mkdir $((port + 15 + ++n))
  echo $n >$((port + 15 + n))/myid
  serve rookery $((port + 15 + n)) "${lines[@]}" "ssl.quorum.keyStore.location=$work/$name.pem"
done
until_serving $((port + 16)) $((port + 17)) || fail "two servers with good certificates form an ensemble"
timeout 120 sh -c "until grep -q 'has been revoked' $((port + 16)).log; do sleep 0.1; done" || fail "the third is refused"
[[ $(srvr $((port + 18))) != *Mode:* ]] || fail "a server with a revoked certificate serves"
echo "servers ask the responder about each other"
echo passed
