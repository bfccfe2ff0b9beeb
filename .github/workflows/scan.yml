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
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        # The runnable jar has all libraries that the embedded jar, the console and the async library bundle.
        # The consumer is a user's project with the queue client, outside our dependency management.
        module: [distribution/standalone, distribution/rehearsal/consumer]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - if: matrix.module == 'distribution/standalone'
        run: mvn -B -pl distribution/standalone -am -DskipTests package org.cyclonedx:cyclonedx-maven-plugin:makeBom
      - if: matrix.module != 'distribution/standalone'
        run: |
          mvn -B -pl client -am -DskipTests install
          version=$(sed -n 's/^version=//p' client/target/maven-archiver/pom.properties)
          mvn -B -f distribution/rehearsal/consumer "-Dmini-redis.version=$version" cyclonedx:makeBom
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          sbom: ${{ matrix.module }}/target/bom.json
          severity-cutoff: medium
          output-format: table

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: docker build --pull --no-cache --tag mini-redis:scan .
      - uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          image: mini-redis:scan
          severity-cutoff: medium
          only-fixed: true # SECURITY.md explains the advisories that Debian has not fixed
          output-format: table

  # Users run the image of the last release, which gets no fix by itself. It must not block the next release.
  published-image:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - id: release
        run: |
          tag=$(gh release list --repo "$GITHUB_REPOSITORY" --json tagName,isLatest --jq '.[] | select(.isLatest) | .tagName')
          if [ -n "$tag" ]; then
            echo "image=ghcr.io/${GITHUB_REPOSITORY,,}:${tag#v}" >>"$GITHUB_OUTPUT"
          else
            echo "::notice::There is no release yet, so no published image was scanned."
          fi
        env:
          GH_TOKEN: ${{ github.token }}
      - if: steps.release.outputs.image
        uses: anchore/scan-action@e1165082ffb1fe366ebaf02d8526e7c4989ea9d2 # v7.4.0
        with:
          image: ${{ steps.release.outputs.image }}
          severity-cutoff: medium
          only-fixed: true
          output-format: table
