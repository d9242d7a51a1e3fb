using Egregore.Modules;

[assembly: ServerModule("Egregore.Helpers.HelpersServer, Egregore.Helpers")]
[assembly: ServerModule("Egregore.Cluster.ClusterServer, Egregore.Cluster")]
[assembly: ServerModule("Egregore.Content.Server.ContentServer, Egregore.Content.Server")]
