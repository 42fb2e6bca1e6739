# The manual as a site: mkdocs build --config-file deploy/site/mkdocs.yml
site_name: Countersign
docs_dir: ../docs
site_dir: ../target/site
strict: true
# Links then name files, so they also work without a server.
use_directory_urls: false
hooks: [hooks.py]
plugins:
  - search:
      separator: '[\s\-.,:;=/()\[\]"]+'
extra_css: [assets/manual.css]
extra:
  generator: false

theme:
  name: material
  custom_dir: theme
  font: false
  favicon: assets/icon.svg
  icon:
    logo: material/key-variant
  palette:
    scheme: default
    primary: indigo
  features: [navigation.sections]

nav:
  - Home: README.md
  - Start:
      - start/concepts.md
      - start/tutorial.md
      - start/comparison.md
      - start/what-is-tested.md
  - Security:
      - start/security.md
      - cryptography.md
  - Set up:
      - guides/three-sites.md
      - setup/recommended-ring.md
      - setup/trial-ring.md
      - setup/planning.md
      - setup/installing.md
      - setup/containers.md
      - setup/client.md
      - setup/tokens.md
      - setup/ceremony.md
      - setup/coordinators.md
      - reference/postgresql.md
      - reference/interim-coordinator.md
      - setup/heartbeats.md
      - setup/laptops.md
  - Sign:
      - guides/sign-a-release-from-ci.md
      - sign/signing.md
      - sign/signature-formats.md
      - sign/repositories.md
      - sign/openpgp.md
      - sign/ed25519.md
      - sign/existing-tools.md
      - sign/in-place-of-gpg.md
      - sign/rebuilders.md
      - sign/evidence.md
  - Certificates:
      - sign/ca.md
      - sign/acme.md
      - sign/ssh-certificates.md
      - sign/time-stamps.md
  - Approve and administer:
      - approve/approving.md
      - approve/console.md
      - approve/cards.md
      - approve/delegation.md
      - administer/administration.md
      - administer/people.md
      - administer/keys.md
      - administer/devices.md
      - administer/nodes.md
  - Operate and recover:
      - operate/operating.md
      - operate/protections.md
      - operate/monitoring.md
      - operate/notifications.md
      - operate/backups.md
      - operate/recovery.md
      - operate/theft.md
      - operate/performance.md
  - Upgrade:
      - operate/upgrading.md
      - operate/older-rings.md
      - reference/release-notes.md
  - Crypto service:
      - service/service.md
      - service/service-policy.md
      - service/service-operators.md
      - service/releases.md
  - Formats and interfaces:
      - reference/cli.md
      - reference/configuration.md
      - reference/environment.md
      - reference/ci-jobs.md
      - reference/signing-list.md
      - reference/agenda.md
      - reference/api.md
      - reference/routes.md
      - reference/exit-codes.md
      - reference/codes.md
      - reference/findings.md
      - reference/timeouts.md
      - reference/formats.md
      - reference/audit-log.md
      - reference/dependencies.md
      - reference/libraries.md
  - Develop:
      - develop/java-client.md
      - develop/architecture.md
      - develop/auditing.md
      - develop/testing.md
      - develop/capabilities.md
      - Decisions:
          - decisions/README.md
          - decisions/0001-one-envelope-own-serializer.md
          - decisions/0002-first-record-signed-with-dealt-shares.md
          - decisions/0003-session-keys-without-a-handshake.md
          - decisions/0004-parcels.md
          - decisions/0005-lease-in-the-database.md
          - decisions/0006-coordinators-down-members.md
          - decisions/0007-embedded-journal.md
          - decisions/0008-journal-serialization.md
          - decisions/0009-access-policy.md
          - decisions/0010-automatic-records.md
          - decisions/0011-coordinators-replicate-with-raft.md
          - decisions/0012-a-coordinator-on-each-laptop.md
