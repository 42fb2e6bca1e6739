@echo off
rem The client archive's launcher for Windows.
setlocal EnableExtensions DisableDelayedExpansion

rem Only PATH is searched, never the current directory.
set "COUNTERSIGN_JAVA="
for %%J in (java.exe) do set "COUNTERSIGN_JAVA=%%~$PATH:J"
if not defined JAVA_HOME goto check
set "COUNTERSIGN_JAVA=%JAVA_HOME:"=%\bin\java.exe"

:check
if exist "%COUNTERSIGN_JAVA%" goto run
echo countersign: java.exe is not found: install Java 25 or later, and point JAVA_HOME at it 1>&2
exit /b 1

:run
rem With this copy, the command notices characters that java.exe has changed. Quotation marks around it would invert those in it.
set COUNTERSIGN_ARGUMENTS=countersign %*
"%COUNTERSIGN_JAVA%" --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow -Xmx512m -XX:+UseSerialGC -Dcountersign.log=WARN -Dcountersign.log.form=text %COUNTERSIGN_JAVA_OPTS% -cp "%~dp0..\lib\*" io.countersign.deploy.ClientMain %*
exit /b %ERRORLEVEL%
