# MkDocs checks the anchors of links since version 1.6, which older systems lack.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends mkdocs mkdocs-material python3-pymdownx python3-markdown-it
