@node "%~dp0build\make.mjs" pack %*
