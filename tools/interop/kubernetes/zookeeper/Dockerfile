# Stands in for the image `zookeeper` where no registry has it: the same user, paths and variables, as far as takeover.sh uses them.
# podman build --tag zookeeper:trial --build-context jars=../../temp/jars .

FROM docker.io/library/debian:bookworm-slim
RUN mkdir -p /usr/share/man/man1 \
 && apt-get update \
 && apt-get install --yes --no-install-recommends default-jre-headless netcat-openbsd \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 1000 --user-group zookeeper \
 && install -d -o zookeeper -g zookeeper /conf /data /datalog
COPY --from=jars . /jars
COPY docker-entrypoint.sh /
COPY zkServer.sh /usr/local/bin/
ENV ZOO_CONF_DIR=/conf ZOO_DATA_DIR=/data ZOO_DATA_LOG_DIR=/datalog
USER 1000:1000
VOLUME /data /datalog
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
