# shellcheck shell=bash disable=SC2154 # lib.sh sets cache and interop
# Apache's C client with TLS and SASL, which Debian's library is built without: from Debian's source package. Sourced behind lib.sh.

c_client=$cache/c-client/program

fetch_c_client() {
  local source=$interop/tls/client.c directory=$cache/c-client stamp lock
  stamp=$directory/.$(cksum <"$source" | tr -d ' ')
  exec {lock}>"$cache/c-client-lock"
  ! command -v flock >/dev/null || flock "$lock"
  if [ ! -e "$stamp" ]; then
    need gcc gcc
    need java default-jdk-headless
    has_headers() { printf '#include <openssl/ssl.h>\n#include <stdio.h>\n#include <sasl/sasl.h>\n' | gcc -E - >/dev/null 2>&1; }
    if ! has_headers; then
      [ "${CI:-}" = true ] || not_run "OpenSSL and SASL for the C client (Debian: libssl-dev, libsasl2-dev)"
      install_package libssl-dev
      install_package libsasl2-dev
    fi
    fetch_source
    rm -rf "$directory"
    mkdir -p "$directory/generated"
    (cd "$directory/generated" && java -cp "$INTEROP_JARS/*" org.apache.jute.compiler.generated.Rcc -l c \
      "$ZOOKEEPER_SOURCE/zookeeper-jute/src/main/resources/zookeeper.jute") >/dev/null || exit 1
    local library=$ZOOKEEPER_SOURCE/zookeeper-client/zookeeper-client-c
    sed -n 's/^#cmakedefine \(HAVE_[A-Z_0-9]*\) 1/#define \1 1/p; s/^#cmakedefine POLL/#define POLL/p' "$library/cmake_config.h.in" \
      >"$directory/generated/config.h"
    # OpenSSL 3 has no FIPS_mode any more.
    gcc -w -O1 -D_GNU_SOURCE -DTHREADED -DHAVE_OPENSSL_H -DHAVE_CYRUS_SASL_H '-DFIPS_mode()=0' '-DPACKAGE_STRING=""' \
      -I"$directory/generated" -I"$library/include" -I"$library/src" -o "$c_client" "$source" \
      "$library"/src/{addrvec,mt_adaptor,recordio,zk_hashtable,zk_log,zk_sasl,zookeeper}.c "$library"/src/hashtable/*.c \
      "$directory"/generated/*.c -lssl -lcrypto -lsasl2 -lpthread -lm || exit 1
    : >"$stamp"
  fi
  exec {lock}>&-
}
