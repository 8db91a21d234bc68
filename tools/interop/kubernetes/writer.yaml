apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  containers:
    - name: writer
      image: rookery
      # The image has the client, and Node finds it from there.
      command: [node, /opt/rookery/lib/trial/writer.mjs]
      env: [{ name: SERVICE, value: rookery }, { name: SESSION_MS, value: "30000" }]
      resources: { requests: { cpu: 100m } }
      volumeMounts: [{ name: writer, mountPath: /opt/rookery/lib/trial }]
  volumes: [{ name: writer, configMap: { name: writer } }]
