@setlocal && cd /d "%~dp0" && node build\make.mjs all && node build\make.mjs egregore serve %*
