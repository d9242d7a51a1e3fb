@node "%~dp0build\make.mjs" egregore %*
