# Broker, schema registry, Connect, SQL and console in one container: docker compose -f deploy/compose.yaml up -d
name: samsa
services:
  kafka:
    build: ..
    image: samsa
    hostname: kafka
    restart: unless-stopped
    stop_grace_period: 1m
    environment:
      KAFKA_SAMSA_SERVERS: registry,connect,sql
      # Containers use kafka:29092, and programs on the host localhost:9092.
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
    networks:
      default:
        # Other services keep their URLs, such as http://schema-registry:8081.
        aliases: [broker, schema-registry, connect, ksqldb-server]
    # There are no logins, so only this machine gets the ports.
    ports:
      - 127.0.0.1:9092:9092 # Kafka
      - 127.0.0.1:8081:8081 # schema registry
      - 127.0.0.1:8083:8083 # Connect
      - 127.0.0.1:8088:8088 # SQL
      - 127.0.0.1:9080:9080 # console
    volumes:
      - data:/var/lib/kafka/data
    healthcheck:
      test: for path in 9080/readyz 8081/healthz 8083/healthz 8088/healthz; do wget -q -O /dev/null http://127.0.0.1:$$path || exit 1; done
      interval: 5s
      start_period: 1m
volumes:
  data:
