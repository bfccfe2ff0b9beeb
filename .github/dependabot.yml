version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
    ignore:
      # Tests pin older lines of these on purpose: see the properties of the POMs.
      - dependency-name: 'org.junit*'
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
      - dependency-name: 'org.springframework*'
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
      - dependency-name: 'io.netty:*'
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
      - dependency-name: 'io.lettuce:*'
        update-types: ['version-update:semver-major']
      - dependency-name: 'redis.clients:*'
        update-types: ['version-update:semver-major']
      # CVE-2026-22028
      - dependency-name: 'org.webjars.npm:preact'
        versions: ['[10.26.5,10.28.1]']
      # Even its next patch warns about SOFAJRaft's generated classes: see SECURITY.md.
      - dependency-name: 'com.google.protobuf:*'
      # SOFAJRaft needs this line.
      - dependency-name: 'com.lmax:disruptor'
        update-types: ['version-update:semver-major']
  # The checks of the console's JavaScript. The libraries that it serves are WebJars, in its pom.xml.
  - package-ecosystem: npm
    directory: /extensions/console
    schedule:
      interval: monthly
    groups:
      console-checks:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directory: /distribution/site
    schedule:
      interval: monthly
    groups:
      site:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
