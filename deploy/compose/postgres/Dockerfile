# archive_command and restore_command run in the server's container, so its image needs Tidemark too.
ARG POSTGRES_VERSION=17
ARG TIDEMARK_VERSION
FROM tidemark:${TIDEMARK_VERSION} AS program

FROM postgres:${POSTGRES_VERSION}
COPY --from=program /opt/tidemark /opt/tidemark
ENV PATH=$PATH:/opt/tidemark/bin
