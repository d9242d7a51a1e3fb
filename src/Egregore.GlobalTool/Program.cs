return await Egregore.Cli.EgregoreCli.RunAsync(args);
