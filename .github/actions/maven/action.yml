name: Set up Maven
description: Puts the Maven that the build requires on the PATH. The runner's own fetches it.
runs:
  using: composite
  steps:
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -q dependency:unpack "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=maven
        echo "$RUNNER_TEMP/maven/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
