# docker build --tag rookery .

FROM docker.io/library/node:26-slim AS build
WORKDIR /clone
COPY . .
RUN npm install --global "$(node -p 'require("./package.json").packageManager.split("+")[0]')" \
 && pnpm install --frozen-lockfile \
 && pnpm release directory

FROM docker.io/library/debian:bookworm-slim
# PID 1 ignores signals until it has a handler, and Node takes time to install one, so tini is PID 1.
# The probes and start scripts that were written for ZooKeeper's images call the other programs.
# Node needs libatomic.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends curl libatomic1 netcat-openbsd openssl tini wget \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
COPY --from=build /clone/dist/rookery /opt/rookery
COPY packaging/image /opt/rookery/image
RUN /opt/rookery/image/lay-out
ENV PATH=/usr/local/bin:/opt/rookery/bin:/usr/sbin:/usr/bin:/sbin:/bin
# The user of the official image, and the group of Bitnami's and of OpenShift. So the volumes of each can be used.
USER 1000:0
WORKDIR /opt/rookery
VOLUME /data /datalog
EXPOSE 2181 2888 8080
ENTRYPOINT ["tini", "-s", "--", "/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
