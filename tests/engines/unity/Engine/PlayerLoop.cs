using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Threading;

namespace UnityEngine
{
    /// <summary>
    /// The stand-in's frames, scenes and reloads. Like Unity's, its context runs callbacks once a frame.
    /// </summary>
    internal sealed class PlayerLoop : SynchronizationContext
    {
        private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

        private static readonly ConcurrentQueue<Action> Posted = new();
        private static readonly List<GameObject> Doomed = new();
        private static readonly Dictionary<(Type, string), MethodInfo> Messages = new();

        public static List<GameObject> Objects { get; } = new();

        private static MonoBehaviour[] Scripts => Objects.SelectMany(one => one.Scripts).OrderBy(OrderOf).ToArray();

        public static void Start()
        {
            SetSynchronizationContext(new PlayerLoop());
            var methods = typeof(PlayerLoop)
                .Assembly.GetTypes()
                .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.NonPublic));
            foreach (var method in methods.Where(one => one.IsDefined(typeof(RuntimeInitializeOnLoadMethodAttribute))))
                method.Invoke(null, null);
        }

        public static void RunFrame()
        {
            foreach (var script in Scripts.Where(script => script.enabled && !script.HasStarted))
            {
                script.HasStarted = true;
                Send(script, "Start");
            }

            foreach (var script in Scripts.Where(script => script.enabled))
                Send(script, "Update");
            for (var left = Posted.Count; left > 0 && Posted.TryDequeue(out var callback); left--)
                callback();
            DestroyDoomed();
        }

        public static void Add(GameObject owner, MonoBehaviour script)
        {
            script.gameObject = owner;
            owner.Scripts.Add(script);
            Send(script, "Awake");
            script.enabled = true;
        }

        public static void DestroyAfterFrame(GameObject target) => Doomed.Add(target);

        /// <summary>Destroys what belongs to the scene, before another one is loaded.</summary>
        public static void UnloadScene()
        {
            Doomed.AddRange(Objects.Where(one => one.transform.parent == null && !one.OutlivesScenes));
            DestroyDoomed();
        }

        public static void Quit()
        {
            Array.ForEach(Scripts, script => Send(script, "OnApplicationQuit"));
            Doomed.AddRange(Objects);
            DestroyDoomed();
        }

        /// <summary>
        /// Before a reload: disables all scripts, and returns the fields that the editor keeps of one.
        /// </summary>
        public static Dictionary<string, object> Store(MonoBehaviour script)
        {
            Array.ForEach(Scripts, one => one.enabled = false);
            return FieldsOf(script);
        }

        /// <summary>After a reload: the script is enabled, but gets neither Awake nor Start again.</summary>
        public static void Restore(GameObject owner, MonoBehaviour script, Dictionary<string, object> fields)
        {
            SetFields(script, fields);
            script.gameObject = owner;
            script.HasStarted = true;
            owner.Scripts.Add(script);
            script.enabled = true;
        }

        public static void Send(MonoBehaviour script, string message)
        {
            var key = (script.GetType(), message);
            if (!Messages.TryGetValue(key, out var method))
                Messages[key] = method = script.GetType().GetMethod(message, Any, null, Type.EmptyTypes, null);
            method?.Invoke(script, null);
        }

        public override void Post(SendOrPostCallback d, object state) => Posted.Enqueue(() => d(state));

        public override void Send(SendOrPostCallback d, object state) => throw new NotSupportedException();

        public override SynchronizationContext CreateCopy() => this;

        private static int OrderOf(MonoBehaviour script) =>
            script.GetType().GetCustomAttribute<DefaultExecutionOrder>(inherit: true)?.order ?? 0;

        private static void DestroyDoomed()
        {
            // Destroying an object dooms its children, and maybe others.
            for (var i = 0; i < Doomed.Count; i++)
            {
                var target = Doomed[i];
                if (!Objects.Remove(target))
                    continue;
                target.Scripts.ForEach(script => script.enabled = false);
                target.Scripts.ForEach(script => Send(script, "OnDestroy"));
                target.Scripts.ForEach(script => script.IsDestroyed = true);
                target.IsDestroyed = true;
                Doomed.AddRange(Objects.Where(one => one.transform.parent == target.transform));
            }

            Doomed.Clear();
        }

        private static Dictionary<string, object> FieldsOf(object owner)
        {
            var fields = new Dictionary<string, object>();
            foreach (var field in owner.GetType().GetFields(Any | BindingFlags.DeclaredOnly))
            {
                if (field.FieldType.IsPrimitive || field.FieldType == typeof(string))
                    fields[field.Name] = field.GetValue(owner);
                else if (field.FieldType.IsSerializable && field.FieldType.Assembly == owner.GetType().Assembly)
                    fields[field.Name] = FieldsOf(field.GetValue(owner));
            }

            return fields;
        }

        private static void SetFields(object owner, Dictionary<string, object> fields)
        {
            foreach (var (name, value) in fields)
            {
                var field = owner.GetType().GetField(name, Any);
                if (value is Dictionary<string, object> inner)
                    SetFields(field.GetValue(owner), inner);
                else
                    field.SetValue(owner, value);
            }
        }
    }
}
