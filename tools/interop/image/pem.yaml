# A server whose PEM files become key stores first, by the commands that Bitnami's chart uses.
services:
  zoo:
    image: ${IMAGE}
    user: "1001"
    working_dir: /tmp
    entrypoint: [bash, -ec]
    command:
      - |
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1 -keyout tls.key -out tls.crt
        openssl pkcs12 -export -inkey tls.key -in tls.crt -out own.p12 -passout pass:first
        keytool -importkeystore -srcstoretype PKCS12 -srckeystore own.p12 -srcstorepass first -destkeystore own.jks -deststorepass second
        keytool -import -noprompt -file tls.crt -keystore trust.jks -storepass -third
        exec /entrypoint.sh /run.sh
    environment:
      ZOO_TLS_CLIENT_ENABLE: "true"
      ZOO_TLS_CLIENT_AUTH: need
      ZOO_TLS_CLIENT_KEYSTORE_FILE: /tmp/own.jks
      ZOO_TLS_CLIENT_KEYSTORE_PASSWORD: second
      ZOO_TLS_CLIENT_TRUSTSTORE_FILE: /tmp/trust.jks
      ZOO_TLS_CLIENT_TRUSTSTORE_PASSWORD: "-third"
