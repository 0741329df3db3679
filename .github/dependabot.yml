# Proposes updates of the libraries and the actions once a week. Minor and patch releases arrive in one pull request.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      java-libraries: {update-types: [minor, patch]}
  - package-ecosystem: npm
    directories: [/dashboard, /dashboard/generator, /charts/examples/pulumi]
    schedule: {interval: weekly}
    groups:
      javascript-libraries: {update-types: [minor, patch]}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
