apiVersion: v2
name: rookery
description: A coordination service that ZooKeeper's clients use unchanged
type: application
# `pnpm release:version` sets both to the binary's version.
version: 2.0.0
appVersion: 2.0.0
# A server's id is the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
keywords: [zookeeper, coordination]
