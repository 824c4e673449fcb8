# Samsa with the settings of the usual Kafka images: docs/start/docker.md
FROM node:26-slim AS package
COPY . /samsa
RUN cd /samsa && npm run pack -- /packed && mv /packed/samsa-[0-9]*.tgz /packed/samsa.tgz

FROM node:26-alpine
COPY --from=package /packed/samsa.tgz /tmp/
COPY packages/samsa/container /
# A node that has run once starts faster: what V8 made of the program lies beside it then.
RUN apk add --no-cache bash \
 && npm install --global /tmp/samsa.tgz mongodb@8 \
 && rm -rf /tmp/samsa.tgz ~/.npm \
 && cd "$(mktemp -d)" && (timeout -s TERM 10 samsa start || true) && rm -r "$PWD" \
 && /install.sh node:node && rm /install.sh
USER node
WORKDIR /var/lib/kafka
VOLUME /var/lib/kafka/data /var/lib/kafka/tables
# Kafka, console, registry, Connect, SQL, tables, web pages. KAFKA_SAMSA_SERVERS=all starts the last five.
EXPOSE 9092 9080 8081 8083 8088 8181 9081
# A container's own address is reached only where its port is published.
ENV KAFKA_SAMSA_SERVERS_HOST=0.0.0.0
ENV KAFKA_HOME=/opt/kafka
ENV CLUSTER_ID=5L6g3nShT-eMCtK--X86sw
CMD ["samsa", "start", "--from-environment"]
