#if UNITY_WEBGL && !UNITY_EDITOR
using System.Runtime.InteropServices;
using Egregore.Client.Internal;
using UnityEngine;

namespace Egregore.Unity
{
    /// <summary>Connects the client to Plugins/WebGL/Egregore.jslib, before any script can join.</summary>
    internal static class WebGLStart
    {
        [RuntimeInitializeOnLoadMethod(RuntimeInitializeLoadType.BeforeSceneLoad)]
        private static void Start() => WebGLPlayer.Start(EgregoreCall, EgregoreRead);

        [DllImport("__Internal")]
        private static extern int EgregoreCall(byte[] call, int length);

        [DllImport("__Internal")]
        private static extern void EgregoreRead([Out] byte[] destination);
    }
}
#endif
