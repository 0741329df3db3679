name: tamada-example
runtime: nodejs
description: Creates a database with the Tamada chart
