# Fetches and builds the clients that need it: make -C examples/clients
# JBang fetches those for Java. Those for Python are Debian's python3-confluent-kafka and python3-kafka.

# Debian 12 has an older version; this package has the sources of 2.16.0.
PACKAGE = @confluentinc/kafka-javascript@1.11.1
SOURCES = bin/package/deps/librdkafka

all: node_modules bin/librdkafka-2.16.0 bin/sarama

node_modules: package.json
	npm install --no-package-lock
	touch $@

$(SOURCES)/src/librdkafka.a:
	mkdir -p bin
	cd bin && tar -xzf "$$(npm pack --silent $(PACKAGE))"
	cd $(SOURCES) && ./configure --disable-sasl --disable-curl --disable-zstd --disable-lz4-ext
	$(MAKE) -C $(SOURCES)/src librdkafka.a
	ln -s src $(SOURCES)/librdkafka

bin/librdkafka-2.16.0: librdkafka.c $(SOURCES)/src/librdkafka.a
	$(CC) -O2 -I$(SOURCES) -o $@ $^ -lssl -lcrypto -lz -lm -ldl -lpthread

# With Debian's golang-github-shopify-sarama-dev.
bin/sarama: sarama.go
	GO111MODULE=off GOPATH=/usr/share/gocode go build -o $@ $<

.PHONY: all
