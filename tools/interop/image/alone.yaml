services:
  # On the volumes that ZooKeeper has left.
  moved:
    image: ${IMAGE}
    volumes: ["${WORK}/alone/data:/data", "${WORK}/alone/log:/datalog"]
  # Without a volume for the log, and with a command that edits the file.
  edited:
    image: ${IMAGE}
    command: [sh, -c, "echo '4lw.commands.whitelist=*' >> /conf/zoo.cfg && exec zkServer.sh start-foreground"]
    volumes: ["data:/data"]
volumes:
  data:
