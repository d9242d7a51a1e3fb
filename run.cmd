@setlocal && cd /d "%~dp0" && node build\make.mjs run %*
