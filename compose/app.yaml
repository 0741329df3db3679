# An example application that gets its database from Tamada. It connects through the poolers, so a switchover fails none
# of its transactions, and the cluster is synchronous, so a failover loses none of them.
#
#   alias dc='docker compose -f compose/three-node.yaml -f compose/app.yaml'
#   dc up --build --detach
#   dc exec -T node1 tamada config edit --yes -s 'tamada.client_address=[node1:6432, node2:6432, node3:6432]'
#   dc exec -T node1 tamada db attach shop --app web > compose/app/web.env
#   dc logs --follow app
#
# To rotate its password while it runs:
#
#   dc exec -T node1 tamada db rotate shop
#   dc exec -T node1 tamada db env web > compose/app/web.env.new && mv compose/app/web.env.new compose/app/web.env
x-database: &database
  environment:
    POSTGRES_DB: shop
    POOLING_ENABLED: "true"
    SYNCHRONOUS_MODE: "true"

services:
  node1: *database
  node2: *database
  node3: *database
  node: *database

  app:
    image: tamada
    entrypoint: [sh, /app/writer.sh, /app/web.env]
    volumes: ["./app:/app:ro"]
    healthcheck: {disable: true}
    restart: unless-stopped
    depends_on: [node1]
