name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      seed:
        description: The seed of the random tests
        type: string
        default: '1'
      complete:
        description: Whether the longest tables run all their cases
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  verify:
    name: All tests
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.complete && 180 || 90 }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # for the released commit, and the tag of the last release, whose API is compared
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      # .ci/run installs Redis 8.8, Kubernetes and Helm with it.
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run ${COMPLETE:+--complete} "-Dseed=$SEED"
        env:
          SEED: ${{ inputs.seed || '1' }}
          COMPLETE: ${{ inputs.complete && 'yes' || '' }}

  short:
    name: The README's test command
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - run: mvn -B verify -Dspring-boot.phase=integration-test && .ci/count-tests

  macos:
    name: The README's commands, macOS
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - name: bin/mini-redis
        run: |
          bin/mini-redis &
          server=$!
          until (exec 3<>/dev/tcp/127.0.0.1/6379 && printf 'PING\r\nQUIT\r\n' >&3 && grep -q PONG <&3) 2>/dev/null; do
            kill -0 "$server"
            sleep 1
          done
          kill "$server"
          wait "$server"
      - run: mvn verify

  embedded:
    name: Embedded modules, ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - run: mvn -B -DskipTests -pl frameworks/spring-boot -am install
      - run: mvn -B verify -pl distribution/embedded,frameworks/junit,frameworks/spring-boot -Dspring-boot.phase=integration-test -Dspring-boot-3.phase=integration-test

  coverage:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # for the released commit
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      # The agent allocates and takes time, which some tests measure. The job above judges the tests.
      - run: mvn -B -Pcoverage,full -Dmaven.test.failure.ignore -pl integration-tests/architecture -am verify
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: coverage
          path: '**/target/site/jacoco'
