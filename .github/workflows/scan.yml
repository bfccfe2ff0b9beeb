# Checks the libraries and the image for known vulnerabilities, with Grype. It also runs every week,
# since advisories appear without a commit, and before a release.
name: Scan
on:
  push:
    branches: [main]
  schedule:
    - cron: '47 4 * * 1'
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sbom:
    name: SBOM of ${{ matrix.module }}
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        # The runnable jar has all libraries that the embedded jar and the async library bundle.
        module: [distribution/standalone, client]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: mvn -B -pl "$MODULE" -am -DskipTests package org.cyclonedx:cyclonedx-maven-plugin:makeBom
        env:
          MODULE: ${{ matrix.module }}
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          sbom: ${{ matrix.module }}/target/bom.json
          severity-cutoff: medium
          output-format: table

  image:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: docker build --pull --tag mini-redis:scan .
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          image: mini-redis:scan
          severity-cutoff: medium
          only-fixed: true # Debian lists advisories that it will not fix
          output-format: table
