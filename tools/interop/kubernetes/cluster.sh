#!/usr/bin/env bash
# Runs a command against a new single-node Kubernetes, with KUBECTL and the images set: cluster.sh <command>...
# The cluster has its own network, mount and process namespaces, so it ends with the command.
# shellcheck source=tools/interop/lib.sh
. "$(dirname "$0")/../lib.sh"
version=1.34.3 address=10.200.0.1 pods=10.244.0.0/16
export NEW_IMAGE=localhost/rookery:next ZOOKEEPER_IMAGE=localhost/zookeeper:stand-in
pause=localhost/pause:1

if [ $$ != 1 ]; then
  [ "${CI:-}" = true ] || not_run "KUBECTL and IMAGE, or CI=true to start a cluster (see $interop/kubernetes/README.md)"
  need_podman
  need containerd containerd
  need iptables iptables
  need conntrack conntrack
  need ip iproute2
  [ -e /usr/lib/cni/bridge ] || install_package containernetworking-plugins
  fetch_by_conda kubernetes kubernetes-{server,node,client}=$version kubernetes-helm=4.2.0 etcd=3.4.16 coredns=1.8.4
  # For backup.sh, which can download nothing in the cluster's network namespace.
  need age age
  fetch_seaweedfs
  need_java
  fetch_jars
  [ -z "${WITH_PREVIOUS:-}" ] || build_previous_image
  build_image
  podman tag "$IMAGE" $NEW_IMAGE
  podman build --quiet --tag $ZOOKEEPER_IMAGE --build-context "jars=$INTEROP_JARS" "$interop/kubernetes/zookeeper" >/dev/null
  printf 'FROM %s\nCMD ["sleep", "infinity"]\n' $base_image | podman build --quiet --tag $pause - >/dev/null
  state=$(mktemp -d)
  trap 'rm -rf "$state"' EXIT
  podman save --quiet --multi-image-archive --output "$state/images.tar" "$IMAGE" $NEW_IMAGE $ZOOKEEPER_IMAGE $pause ${PREVIOUS_IMAGE:+"$PREVIOUS_IMAGE"}
  state=$state unshare --net --mount --pid --mount-proc --kill-child "$0" "$@" &
  trap 'kill -KILL $!; wait; exit 130' INT TERM
  wait $!
  exit
fi

# From here on, this script is process 1 of the new namespaces.
logs=$cache/kubernetes-logs
rm -rf "$logs" && mkdir "$logs"
mount --make-rshared /
mount -t tmpfs tmpfs /run
mount --bind "$logs" /var/log
for path in /var/lib/{kubelet,containerd,cni}; do mkdir -p "$path" "$state$path" && mount --bind "$state$path" "$path"; done
# The kubelet would change these for the whole machine. It reads files with the values that it wants instead.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1; do
  echo "${setting#*=}" >"/run/${setting#*/}"
  mount --bind "/run/${setting#*/}" "/proc/sys/${setting%=*}"
done
ip -batch - <<END
link set lo up
link add node0 up type bridge
address add $address/24 dev node0
route add default dev node0
END
sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1

cd "$state"
export KUBECONFIG=$state/super-admin.conf
export KUBECTL="kubectl --kubeconfig $KUBECONFIG --cache-dir $state/kubectl" HELM="helm --kubeconfig $KUBECONFIG"
kubeadm=(--kubernetes-version "$version" --cert-dir "$state/pki" --apiserver-advertise-address "$address")
kubeadm init phase certs all "${kubeadm[@]}" >"$logs/kubeadm.log"
kubeadm init phase kubeconfig super-admin "${kubeadm[@]}" --kubeconfig-dir . >>"$logs/kubeadm.log"
cat >containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "$pause"
restrict_oom_score_adj = true # Lowering the score needs CAP_SYS_RESOURCE.
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$state" }
END
cat >pods.conflist <<END
{ "cniVersion": "0.4.0", "name": "pods", "plugins": [{ "type": "bridge", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "$pods" } }] }
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { x509: { clientCAFile: $state/pki/ca.crt } }
authorization: { mode: AlwaysAllow }
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
clusterDomain: cluster.local
clusterDNS: [$address]
resolvConf: ""
evictionHard: { nodefs.available: 1Gi }
imageGCHighThresholdPercent: 100
END
# The TTL and the cache are kubeadm's defaults. Other names get NXDOMAIN.
cat >Corefile <<END
cluster.local in-addr.arpa {
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG
    pods insecure
    ttl 30
  }
  cache 30
}
. {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
END

k() { $KUBECTL "$@"; }
start() { { "$@" >"$logs/$1.log" 2>&1 || tail -n 3 "$logs/$1.log" | tee /run/exited; } & }
# await <command>...
await() {
  local end=$((SECONDS + 300))
  until "$@" >"$logs/await.log" 2>&1; do
    [[ $SECONDS -lt $end && ! -e /run/exited ]] || { echo "the cluster did not start: $* (logs: $logs)" && exit 1; }
    sleep 1
  done
}
start containerd --config containerd.toml
start etcd --data-dir /run/etcd
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $address --service-cluster-ip-range 10.96.0.0/12 \
  --authorization-mode RBAC --kubelet-preferred-address-types InternalIP --client-ca-file pki/ca.crt \
  --tls-cert-file pki/apiserver.crt --tls-private-key-file pki/apiserver.key \
  --kubelet-client-certificate pki/apiserver-kubelet-client.crt --kubelet-client-key pki/apiserver-kubelet-client.key \
  --service-account-key-file pki/sa.pub --service-account-signing-key-file pki/sa.key --service-account-issuer kubernetes
await ctr --namespace k8s.io images import images.tar
await k get --raw /readyz
start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --root-ca-file pki/ca.crt
start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false
start kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --node-ip $address --hostname-override node
start kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override node --cluster-cidr $pods --oom-score-adj 0 \
  --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
start coredns
# No volume is used twice.
for n in {1..100}; do
  mkdir -p "volumes/$n"
  cat <<END
---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: local-$n },
  spec: { capacity: { storage: 100Gi }, accessModes: [ReadWriteOnce], local: { path: $state/volumes/$n },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } } } }
END
done | k create -f - >/dev/null
await k wait --for condition=Ready node/node
cd "$OLDPWD"
echo "Kubernetes $version is ready"
"$@"
