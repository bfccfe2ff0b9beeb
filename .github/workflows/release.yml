# A tag such as v1.2.3 runs all tests and distribution/release. Only if everything has passed, the last job
# signs and uploads the files that were checked. A maintainer then publishes them: see RELEASING.md.
name: Release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with:
      complete: true

  scan:
    uses: ./.github/workflows/scan.yml

  linux:
    name: Build and check, ${{ matrix.arch }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # for the tag of the last release
      - name: Require the fixtures of this version
        if: ${{ !contains(github.ref_name, '-') }}
        run: version=${GITHUB_REF_NAME#v} && ls "integration-tests/fixtures/${version%%-*}"
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - name: Install Helm
        run: |
          micromamba create -q -y -p "$RUNNER_TEMP/helm" -c conda-forge kubernetes-helm=4
          echo "$RUNNER_TEMP/helm/bin" >>"$GITHUB_PATH"
      - run: distribution/release --official "${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: ${{ matrix.arch }}
          path: target/release
          if-no-files-found: error

  other-systems:
    name: Archive, ${{ matrix.system }}
    needs: linux
    runs-on: ${{ matrix.system }}-latest
    timeout-minutes: 20
    strategy:
      matrix:
        system: [macos, windows]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: amd64
          path: amd64
      - name: Add this system's runtime to the checked jar, and check the archive
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir distribution/standalone/target
          tar -xzf "amd64/files/mini-redis-$version.tar.gz" --strip-components 1 -C distribution/standalone/target
          archive=$(distribution/standalone/archive "$version" files)
          distribution/rehearsal/check-archive "$archive" "$version"
          python distribution/build-packages "$version" packages "$archive"
          rm packages/*-any.whl "packages/mini-redis-server-$version.tgz" # the release takes those of amd64
          mv packages/* files
      - name: Start the server from the packages for pip and npm
        run: |
          # shellcheck disable=SC1090  # bin on macOS, Scripts on Windows
          python -m venv venv && source venv/*/activate
          python -m pip install files/*.whl amd64/files/mini_redis_client-*.whl
          python -c 'from mini_redis.testing import MiniRedis; s = MiniRedis(); s.client().ping(); s.close()'
          npm install --no-save ./files/*.tgz "./amd64/files/mini-redis-server-${GITHUB_REF_NAME#v}.tgz"
          node -e "require('mini-redis-server').start().then((server) => server.stop())"
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: ${{ matrix.system }}
          path: files
          if-no-files-found: error

  # Only this job has secrets or may write. Any of its steps could read them, so it builds nothing, runs
  # nothing that the other jobs have made, and pins by hash whatever the runner does not come with.
  # The image and the chart come last, since they alone are public at once.
  upload:
    needs: [test, scan, linux, other-systems]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release # which only the tags v* may use: see RELEASING.md
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: source
          persist-credentials: false
      # Only these, and in a directory of their own, so that no artifact can replace a script: any job of
      # this run can add one, and its name becomes a path.
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: '{amd64,arm64,macos,windows}'
          path: built
      - name: Install Helm
        env:
          VERSION: v4.3.0
          SHA256: 86584a54def73570558f66f5111cc53dfed56689637ae32c1201205d494f54fb
        run: |
          curl --silent --show-error --fail --output helm.tar.gz "https://get.helm.sh/helm-$VERSION-linux-amd64.tar.gz"
          sha256sum --check <<<"$SHA256  helm.tar.gz"
          tar -xzf helm.tar.gz --strip-components 1 linux-amd64/helm
      - name: Collect the files
        run: |
          cmp built/{amd64,arm64}/files/mini-redis.jar
          mkdir files
          cp built/amd64/files/mini[-_]redis* built/arm64/files/*linux[-_]* built/{macos,windows}/* files
          (cd files && sha256sum mini[-_]redis* >SHA256SUMS)
      - name: Sign the libraries and the checksums
        env:
          RELEASE_GPG_KEY: ${{ secrets.RELEASE_GPG_KEY }}
          RELEASE_GPG_PASSPHRASE: ${{ secrets.RELEASE_GPG_PASSPHRASE }}
        run: source/distribution/sign built/amd64/repository files/SHA256SUMS central-bundle.zip
      - name: Upload the libraries to Maven Central, and wait for its validation
        env:
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_USERNAME }}:${{ secrets.CENTRAL_PASSWORD }}
        run: |
          central() {
            curl --silent --show-error --fail --request POST \
              --header "Authorization: Bearer $(printf %s "$CENTRAL_TOKEN" | base64 --wrap 0)" \
              "https://central.sonatype.com/api/v1/publisher/$1" "${@:2}"
          }
          id=$(central "upload?name=mini-redis-$GITHUB_REF_NAME&publishingType=USER_MANAGED" --form bundle=@central-bundle.zip)
          while :; do
            status=$(central "status?id=$id")
            case $(jq -r .deploymentState <<<"$status") in
              VALIDATED) break ;;
              PENDING | VALIDATING) sleep 15 ;;
              *) echo "$status"; exit 1 ;;
            esac
          done
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          prerelease=false
          [[ $GITHUB_REF_NAME != *-* ]] || prerelease=true # such as v1.2.3-rc1, which must not become the latest release
          gh release create "$GITHUB_REF_NAME" --draft --prerelease="$prerelease" --generate-notes files/*
      - name: Push the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for arch in amd64 arm64; do
            docker load --input "built/$arch/image.tar"
            docker tag "mini-redis-release:$version" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
      - name: Push the Helm chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          ./helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          ./helm push "files/mini-redis-chart-${GITHUB_REF_NAME#v}.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
