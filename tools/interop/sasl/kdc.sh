# shellcheck shell=bash
# A Kerberos KDC of MIT's on 127.0.0.1, for as long as a suite runs. Sourced behind lib.sh.

need_kdc() {
  PATH=$PATH:/usr/sbin
  need krb5kdc krb5-kdc
  need kadmin.local krb5-admin-server
  need kinit krb5-user
}

# start_kdc <directory> <principal>...: each gets a key in <directory>/<name>.keytab, its slashes as dots. KRB5_CONFIG and KRB5CCNAME are
# set, and kdc_pid is the KDC's. kdc_defaults may hold more lines for [libdefaults].
start_kdc() {
  local directory=$1 port principal
  shift
  mkdir -p "$directory"
  port=$(free_ports 1)
  export KRB5_CONFIG=$directory/krb5.conf KRB5_KDC_PROFILE=$directory/krb5.conf KRB5CCNAME=FILE:$directory/tickets
  cat >"$KRB5_CONFIG" <<END
[libdefaults]
  default_realm = KAZOOTEST.ORG
  dns_lookup_realm = false
  dns_lookup_kdc = false
  rdns = false
  ${kdc_defaults:-}
  dns_canonicalize_hostname = false
[realms]
  KAZOOTEST.ORG = {
    kdc = 127.0.0.1:$port
    kdc_listen = 127.0.0.1:$port
    kdc_tcp_listen = 127.0.0.1:$port
    database_name = $directory/principal
    key_stash_file = $directory/stash
    acl_file = $directory/acl
  }
[logging]
  default = FILE:$directory/kdc.log
  kdc = FILE:$directory/kdc.log
  admin_server = FILE:$directory/kdc.log
END
  kdb5_util create -s -r KAZOOTEST.ORG -P "$RANDOM$RANDOM" >"$directory/made.log" 2>&1
  for principal in "$@"; do
    printf 'add_principal -randkey %s\nktadd -k %s -norandkey %s\n' \
      "$principal" "$directory/${principal//\//.}.keytab" "$principal"
  done | kadmin.local >>"$directory/made.log" 2>&1
  krb5kdc -n -r KAZOOTEST.ORG >>"$directory/made.log" 2>&1 &
  kdc_pid=$!
  local tries
  for tries in {1..1200}; do
    (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null && return
    kill -0 "$kdc_pid" 2>/dev/null || break
    sleep 0.05
  done
  echo "the KDC did not start (after $tries tries):"
  cat "$directory/made.log"
  exit 1
}
