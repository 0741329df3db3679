apiVersion: v2
name: tamada
description: A highly available PostgreSQL cluster that needs no operator
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.27.0-0"
keywords: [postgresql, database, high-availability]
