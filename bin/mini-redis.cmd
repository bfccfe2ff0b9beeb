@echo off
rem Starts a Mini-Redis server on Windows: see docs/guides/windows.md.
rem
rem   bin\mini-redis [redis.conf] [--port N] [--bind A] [--dir D] [--any-setting value]
rem
rem Runs the archive's own Java runtime, else that of JAVA_HOME, else the java on the PATH. Its flags are in
rem windows.options, which a service uses too. MINI_REDIS_JAVA_OPTS has further flags, which override these.
setlocal DisableDelayedExpansion
rem The server takes every variable that begins with MINI_REDIS_ for a setting.
set "MR_BIN=%~dp0"
set "MR_JAR=%MR_BIN%..\mini-redis.jar"
if exist "%MR_BIN%..\pom.xml" set "MR_JAR=%MR_BIN%..\distribution\standalone\target\mini-redis.jar"
if not exist "%MR_JAR%" goto no_jar

set "MR_JAVA=%MR_BIN%..\runtime\bin\java.exe"
if not exist "%MR_JAVA%" set "MR_JAVA=%JAVA_HOME%\bin\java.exe"
if not exist "%MR_JAVA%" for %%j in (java.exe) do set "MR_JAVA=%%~$PATH:j"
if not exist "%MR_JAVA%" goto no_java

set "MR_FLAGS=-XX:+UseG1GC"
if "%~1"=="test-server" set "MR_FLAGS=-XX:+UseSerialGC"
rem The JVM refuses two garbage collectors.
set | findstr /r /i "^MINI_REDIS_JAVA_OPTS= ^JDK_JAVA_OPTIONS= ^JAVA_TOOL_OPTIONS= ^_JAVA_OPTIONS=" | findstr "+UseSerialGC +UseParallelGC +UseG1GC +UseZGC +UseShenandoahGC" >nul && set "MR_FLAGS="
set | findstr /r /i "^MR_FLAGS= ^MINI_REDIS_JAVA_OPTS= ^JDK_JAVA_OPTIONS= ^JAVA_TOOL_OPTIONS= ^_JAVA_OPTIONS=" | findstr "+UseSerialGC" >nul && set "MR_FLAGS=%MR_FLAGS% -XX:MaxNewSize=16m"
set "MR_OPTIONS=windows.options"
set | findstr /r /i "^MINI_REDIS_JAVA_OPTS= ^JDK_JAVA_OPTIONS= ^JAVA_TOOL_OPTIONS= ^_JAVA_OPTIONS=" | findstr "+UseParallelGC +UseZGC +UseShenandoahGC" >nul && set "MR_OPTIONS=windows-own-gc.options"
for %%j in ("%MR_JAVA%") do set "MR_RELEASE=%%~dpj..\release"
set "MR_VERSION=0"
if not exist "%MR_RELEASE%" goto start
for /f "usebackq tokens=1,2 delims==.-" %%a in ("%MR_RELEASE%") do if "%%a"=="JAVA_VERSION" set "MR_VERSION=%%b"
set "MR_VERSION=%MR_VERSION:"=%"
if %MR_VERSION% GEQ 27 set "MR_FLAGS=%MR_FLAGS% -XX:G1IHOP=65"
if %MR_VERSION% LSS 27 set "MR_FLAGS=%MR_FLAGS% -XX:InitiatingHeapOccupancyPercent=65"
if %MR_VERSION% LSS 25 goto no_java
set "MR_FLAGS=%MR_FLAGS% -XX:+UseCompactObjectHeaders -XX:-ReduceBulkZeroing -XX:GCCardSizeInBytes=128"

:start
"%MR_JAVA%" "-XX:VMOptionsFile=%MR_BIN%%MR_OPTIONS%" %MR_FLAGS% %MINI_REDIS_JAVA_OPTS% -jar "%MR_JAR%" %*
exit /b %ERRORLEVEL%

:no_jar
echo mini-redis: "%MR_JAR%" is missing. In a clone, run: mvn -pl distribution/standalone -am -DskipTests package 1>&2
exit /b 1

:no_java
echo mini-redis: no Java 25 or newer found: install one, or point JAVA_HOME at it 1>&2
exit /b 1
