#!/usr/bin/env bash
# Backups in a bucket: the suite of places for backups against seaweedfs, which speaks S3, and the commands with encrypted backups there, which
# the program `age` can read, too.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need curl curl
need age age
need_target
fetch_seaweedfs

directory=$(mktemp -d)
running=()
trap 'kill "${running[@]}" 2>/dev/null || true; wait "${running[@]}" 2>/dev/null || true; rm -rf "$directory"' EXIT
trap 'exit 130' INT TERM

export AWS_ACCESS_KEY_ID=places AWS_SECRET_ACCESS_KEY=of-this-run AWS_REGION=us-east-1 BUCKET=backups
# Nothing of whoever runs this.
export AWS_CONFIG_FILE=$directory/no-settings AWS_SHARED_CREDENTIALS_FILE=$directory/no-settings
export AWS_EC2_METADATA_DISABLED=true
unset AWS_PROFILE AWS_SESSION_TOKEN AWS_ENDPOINT_URL_S3
cat >"$directory/identities.json" <<JSON
{ "identities": [{ "name": "places", "actions": ["Admin"],
  "credentials": [{ "accessKey": "$AWS_ACCESS_KEY_ID", "secretKey": "$AWS_SECRET_ACCESS_KEY" }] }] }
JSON
port=$(free_ports 8)
export AWS_ENDPOINT_URL=http://127.0.0.1:$port
mkdir "$directory/data"
"$weed" server -dir="$directory/data" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
  -master.volumeSizeLimitMB=64 -volume.max=100 -volume.preStopSeconds=0 -filer -s3 -s3.port.iceberg=0 -s3.config="$directory/identities.json" \
  -s3.port="$port" -s3.port.grpc="$((port + 1))" -master.port="$((port + 2))" -master.port.grpc="$((port + 3))" \
  -volume.port="$((port + 4))" -volume.port.grpc="$((port + 5))" -filer.port="$((port + 6))" -filer.port.grpc="$((port + 7))" \
  >"$directory/log" 2>&1 &
running+=($!)
# Another process's readiness has no event to await.
end=$((SECONDS + 120))
s3() { curl -sSf --aws-sigv4 aws:amz:us-east-1:s3 --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "$@"; }
until s3 -X PUT "$AWS_ENDPOINT_URL/$BUCKET" 2>/dev/null; do
  { kill -0 "${running[0]}" && [ "$SECONDS" -lt "$end" ]; } || { tail -n 15 "$directory/log"; exit 1; }
  sleep 0.2
done

heading "the suite of places for backups"
cd "$interop"
pnpm exec vitest run --config places/vitest.config.ts

heading "encrypted backups, and restores to a moment"
place=s3://$BUCKET/rookery
age-keygen -o "$directory/key" 2>/dev/null
recipient=$(age-keygen -y "$directory/key")
rookery() { node "$ROOKERY_MAIN" "$@" 2>&1 | tee -a "$directory/said"; return "${PIPESTATUS[0]}"; }
# serve <data directory> <port>, and what its /a has
serve() {
  node "$ROOKERY_MAIN" serve --data-dir "$1" --client-port "$2" >>"$directory/said" 2>&1 &
  running+=($!)
  until_serving "$2"
}
value() { node "$ROOKERY_MAIN" shell -q -server "127.0.0.1:$1" get /a; }
cd "$directory"
port=$(free_ports 3)
serve origin "$port"
rookery shell -server "127.0.0.1:$port" create /a first >/dev/null
rookery backup "$place/" --data-dir origin --compress --encrypt-to "$recipient"
sleep 1.1
moment=$(date -u +%Y-%m-%dT%H:%M:%SZ)
sleep 1.1
rookery shell -server "127.0.0.1:$port" set /a second >/dev/null
# The server has no secret key, and goes on where its last backup ends.
rookery backup "$place" --data-dir origin --incremental --compress --encrypt-to "$recipient" | tee increment
grep -q 'Backed up [0-9]* changes\?' increment
rookery verify "$place" --identity key
rookery restore "$place" --data-dir none && { echo "FAILED: restored without the key"; exit 1; }
grep -q 'is encrypted: specify the file' said
rookery restore "$place" --data-dir last --identity key
rookery restore "$place" --data-dir earlier --identity key --to-time "$moment"
serve last "$((port + 1))"
serve earlier "$((port + 2))"
[ "$(value "$((port + 1))")" = second ]
[ "$(value "$((port + 2))")" = first ]
full=$(s3 "$AWS_ENDPOINT_URL/$BUCKET?list-type=2" | grep -o 'rookery/[^<]*full[^<]*age' | head -n 1)
s3 "$AWS_ENDPOINT_URL/$BUCKET/$full" | age --decrypt --identity key | gunzip >plain
grep -q '^ROOKBAK1' plain
age --armor --recipient "$recipient" plain >armored.backup.age
rookery verify armored.backup.age --identity key
for prefix in ./dotted two//slashes; do
  rookery backup "s3://$BUCKET/$prefix/" --data-dir origin
  rookery verify "s3://$BUCKET/$prefix/"
done
grep -F "$AWS_SECRET_ACCESS_KEY" said && { echo "FAILED: the secret key is in the output"; exit 1; }
echo "each moment is there, for whoever has the key"
