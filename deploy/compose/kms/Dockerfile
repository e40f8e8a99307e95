FROM debian:12
RUN apt-get update && apt-get install --yes --no-install-recommends openssl python3-pykmip
COPY serve /usr/local/bin/
CMD ["serve", "kms", "/clients", "999:999"]
